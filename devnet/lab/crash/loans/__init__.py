"""Private loans in a crash: people borrow with real proofs, and validators liquidate them.

scenario  all of it, around the move of the prices
people    a lender, borrowers with careful habits, and bidders
logs      what validators write about their proposals; one of them is killed in the middle
checks    the money, the rules, and what an observer learns
"""
