"""The actions that others could trade ahead of: they never travel open for lack of a bond."""

from outcry.features.proven.types.actions import PlaceProven

ALWAYS_SEALED = (PlaceProven,)
