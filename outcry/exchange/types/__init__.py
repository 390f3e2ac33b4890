"""The exchange's public types: actions, events, errors, blocks, the genesis."""

from outcry.aliases import keep_released_names

keep_released_names(__name__)
