"""A trader's side of a proven state. Everything is synchronous.

    holder = StateHolder(state, wallet.evm, StateFolder.beside(wallet_file, state), operator_url)
    holder.deposit("USD", "100")
    holder.order("XOM-USD", "buy", "5", "1.05")

account  what needs only the chain: deposits, keys, forced withdrawals
holder   orders and payments, through an operator
exits    leaving without one
folder   what a wallet keeps for that
signing  its keys, and the limits of what they sign
journal  what it has signed
link     the operator's API
tokens   symbols and amounts, by the chain
"""
