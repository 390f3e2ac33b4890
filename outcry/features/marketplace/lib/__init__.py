"""The formats of the marketplace that node and SDK share: bundles, their seals, and pictures."""
