"""Withdrawing everything: a plan that unwinds all holdings of an owner, and its execution.

Nothing is stored. Each plan follows from the present state, and each step takes all that is in its
place, so an interrupted run can be repeated. A feature lists its `planners` in its declaration.
"""
