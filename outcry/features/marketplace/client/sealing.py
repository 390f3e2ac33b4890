"""The actions that others could trade ahead of: they never travel open for lack of a bond."""

from outcry.features.marketplace.types.actions import BuyItem

ALWAYS_SEALED = (BuyItem,)
