"""Governance: the decisions that validators and their operators make by voting power.

resolutions   counts operators' votes on the motions of all features
parameters    declares the numbers that proposals can change
epoch_length  is the parameter that the agreement has to follow
quorum        counts validators' reports, and defines the quorum of more than two thirds
"""
