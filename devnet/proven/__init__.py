"""A proven market in a development network; its bots are in `devnet.live`."""
