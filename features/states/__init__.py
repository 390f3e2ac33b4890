"""Proven states with a plain operator.

    holder = StateHolder(state, wallet.evm, StateFolder.beside(wallet_file, state), operator_url)
    holder.order("XOM-USD", "buy", "5", "1.05")

api       the operator's HTTP API
markets   how signed amounts become a price and a size
operator  matches, commits and proves
holder    a trader's side, also without any operator
"""
