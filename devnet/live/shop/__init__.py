"""The sample shop of a live devnet: its listings, their pictures, and the bots."""
