"""What a validator reports of prices outside the network, and where it has them from."""
