"""`outcry credential` for holders, and `outcry issuer`."""
