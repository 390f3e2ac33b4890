"""A drill of private payments on a running network, in which one validator brings wrong proofs.

drill   people who pay each other, and what is checked afterwards
cheat   the validator
"""
