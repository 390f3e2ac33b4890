"""The actions that others could trade ahead of: they never travel open for lack of a bond."""

from outcry.features.amm.types.actions import AddLiquidity, Convert, IncreaseLiquidity

ALWAYS_SEALED = (AddLiquidity, Convert, IncreaseLiquidity)
