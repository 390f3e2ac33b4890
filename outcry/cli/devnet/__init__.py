"""`outcry devnet`: networks on this machine, and experiments with them."""
