"""The price of work: the meter, each owner's allowance, and each block's budget.

Source: docs/internals/work.md.
"""
