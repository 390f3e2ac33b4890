"""How a network goes from one version of the protocol to the next.

A release has the rules of one version only. So its *predecessor* runs the node up to the *upgrade
epoch*, the first one of the new version, and then hands its state over.

versions     which versions a program announces, and before which epoch it stops
predecessor  this release as the newer one: it leaves older data to the release before it
successor    what the newer release tells the older one
handover     this release as the older one: it stops at the upgrade epoch, and saves its state
conversion   turns the state that the predecessor has handed over into that of this release

No other part of a node compares versions. docs/internals/upgrades.md has the design.
"""
