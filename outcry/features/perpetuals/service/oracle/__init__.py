"""A validator's part in the price oracle: its sources, and its reports."""
