"""A scenario of private payments on a running network, in which one validator brings wrong proofs.

scenario  people who pay each other, and what is checked afterwards
cheat     the validator
"""
