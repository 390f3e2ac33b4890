"""The matching of a proven state, which a plain operator and the validators share."""
