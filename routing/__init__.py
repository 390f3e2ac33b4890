"""Swaps over Outcry and the exchanges of an EVM chain, with the keys on the trader's machine.

    async with Routing.connect(load_settings(path), wallet, folder) as routing:
        quote = await routing.quote(Intent("20000", "USDC", "ETH", slippage_percent="0.5"))
        swap = await routing.swap(quote)

`venues` read pools, `router` splits an order over them, and `execution` carries it out. Only an
`Intent` has decimal amounts: all others are integers in the smallest unit of a token's contract.
"""
