"""The capabilities of the exchange beyond accounts, money and spot orders: one folder each."""
