"""The terms with which the third vault is founded. Rollup blocks state only their changes.

    root = ValidatorTree(first_stakers(genesis.exchange, genesis.validators)).root
    plan = GuardPlan(root, first_allowances(genesis.exchange))

Neither depends on the network's id, which is known only when the vault has an address.
"""

from collections.abc import Sequence
from typing import Final

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, ExchangeGenesis, Token
from outcry.exchange.types.network import ValidatorGenesis
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.guard import Staker

ALLOWANCE_FLOOR_SIZES: Final = 10**6  # the least allowance of a token; a size is about a cent
DEVELOPMENT_ALLOWANCE_FLOOR_SIZES: Final = 10**12  # likewise on chains whose tokens are free
TREE_USE_DAYS_MAX: Final = 13  # a guard's tree age and extension together; snapshots cover so many


def first_stakers(genesis: ExchangeGenesis, validators: Sequence[ValidatorGenesis]) -> list[Staker]:
    """The founders, with the stakes that the genesis promises.

    Without staking there are no operators, so the validators confirm with their own keys, by power.
    """
    if genesis.staking is None:
        return [Staker(one.evm, one.evm, one.power) for one in validators]
    founders = zip(validators, genesis.staking.operators, strict=True)
    return [Staker(one.evm, operator.account, operator.stake) for one, operator in founders]


def first_allowances(genesis: ExchangeGenesis) -> dict[int, int]:
    """The units by token that a new vault pays at once: the floors, since it holds nothing yet."""
    sizes = first_floor_sizes(genesis)
    return {
        number: min(AMOUNT_MAX, sizes * known_size_units(genesis, token))
        for number, token in enumerate(genesis.tokens)
    }


def first_floor_sizes(genesis: ExchangeGenesis) -> int:
    """The floor of all allowances until a proposal changes it, in multiples of a token's size.

    A development chain gets the floor of a real one if its genesis names a `staking.day_ms`.
    """
    return ALLOWANCE_FLOOR_SIZES if genesis.validator_day_ms else DEVELOPMENT_ALLOWANCE_FLOOR_SIZES


def known_size_units(genesis: ExchangeGenesis, token: Token) -> int:
    """The size of a token of the genesis; 0 where that would be a guess about real money."""
    return token.size_units if genesis.chain_id in DEVELOPMENT_CHAINS else token.void_bond_units
