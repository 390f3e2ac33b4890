"""What a wallet remembers, so that no node can change it: its network, and whom names stand for."""
