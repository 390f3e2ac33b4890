"""`outcry connector`: Binance's API on this machine, for existing bots."""
