"""Private liquidity: funds of standard ranges, whose shares are notes."""
