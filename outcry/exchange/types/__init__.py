"""The exchange's public types: actions, events, errors, blocks, the genesis."""
