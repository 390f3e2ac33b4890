"""The first validators and the rules of a new network, before it has a vault.

draft = draft_genesis("harbour", rules, founders, epoch_ms=3_600_000)
deployment = deployer.deploy(draft.signers(), tokens, guard=guard)
genesis = draft.genesis(deployment, time_ms)
"""

from collections.abc import Sequence
from dataclasses import dataclass

from msgspec import structs

from outcry.consensus.participation import genesis_powers, is_large_enough, median_stake
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, ExchangeGenesis, OperatorGenesis
from outcry.exchange.types.genesis import check_genesis as check_exchange
from outcry.exchange.types.network import (
    NetworkGenesis,
    TokenContract,
    ValidatorGenesis,
    check_founders,
)
from outcry.exchange.types.vault_terms import first_allowances, first_stakers
from outcry.node.faults import GenesisInvalid
from outcry.node.genesis.document import check_genesis
from outcry.primitives.codec import Malformed
from outcry.primitives.evm.guard import Terms, ValidatorTree
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.text import document
from outcry.settlement import Deployment, Signer


@dataclass(frozen=True)
class Founder:
    """One of the first validators, and the account that stakes for it, with the amount."""

    keys: ValidatorGenesis
    operator: bytes
    stake: int


@dataclass(frozen=True)
class GenesisDraft:
    """A genesis without the parts that come from the EVM chain; `draft_genesis` makes it.

    If `admission` is None, candidates need admission except on a development chain.
    """

    name: str
    exchange: ExchangeGenesis
    validators: Sequence[ValidatorGenesis]
    epoch_ms: int
    admission: bool | None = None

    def signers(self) -> list[Signer]:
        """Who signs the first rollup block, as the vault is to know them."""
        return [(item.anchor, item.power) for item in self.validators]

    def terms(self, chain_id: int) -> Terms:
        """The `first_terms` of the network on this chain."""
        return first_terms(self._exchange_on(chain_id), self.validators)

    def operators(self) -> list[bytes]:
        """The accounts that stake for the validators, in their order."""
        staking = self.exchange.staking
        return [] if staking is None else [item.account for item in staking.operators]

    def genesis(self, deployment: Deployment, time_ms: int) -> NetworkGenesis:
        """The genesis of the network with this vault. Errors: `GenesisInvalid`,
        `InvalidGenesis`."""
        contracts = [TokenContract(item.address_bytes, item.scale) for item in deployment.tokens]
        genesis = NetworkGenesis(
            name=self.name,
            time_ms=time_ms,
            exchange=self._exchange_on(deployment.chain_id),
            validators=list(self.validators),
            vault=deployment.vault_bytes,
            vault_block=deployment.block,
            contracts=contracts,
            epoch_ms=self.epoch_ms,
            version=PROTOCOL_VERSION,
        )
        try:
            document.parse(NetworkGenesis, document.render(genesis))
        except Malformed as fault:
            raise GenesisInvalid(
                f"nodes could not read the genesis of this network: {fault}"
            ) from None
        check_genesis(genesis)
        check_exchange(genesis.exchange)
        check_founders(genesis.validators, len(self.validators))
        return genesis

    def _exchange_on(self, chain_id: int) -> ExchangeGenesis:
        """The genesis of the exchange, with the parts that depend on its chain."""
        staking = self.exchange.staking
        admission = chain_id not in DEVELOPMENT_CHAINS if self.admission is None else self.admission
        if staking is not None and admission:
            staking = structs.replace(staking, admission=True)
        return structs.replace(self.exchange, chain_id=chain_id, staking=staking)


def first_terms(exchange: ExchangeGenesis, validators: Sequence[ValidatorGenesis]) -> Terms:
    """The tree of validators and the allowances with which a third vault is created."""
    tree = ValidatorTree(first_stakers(exchange, validators))
    return Terms(tree.root, first_allowances(exchange))


def draft_genesis(
    name: str, rules: ExchangeGenesis, founders: Sequence[Founder], *, epoch_ms: int
) -> GenesisDraft:
    """A network with stakes by `rules`, in which operators and powers are still to be filled in.
    It begins with the newest version of the protocol.

    Errors: `GenesisInvalid` if a founder's stake is too small for a vote.
    """
    if rules.staking is None:
        raise ValueError("founders have stakes")
    stakes = {item.operator: item.stake for item in founders}
    median = median_stake(list(stakes.values()))
    for item in founders:
        if not is_large_enough(item.stake, median, rules.staking.stake_min):
            raise GenesisInvalid(
                f"{item.keys.name} stakes {item.stake} units, too few for a vote; stake at least "
                f"{rules.staking.stake_min}, and 85% of the median stake of {median}"
            )
    if len(stakes) < len(founders):
        raise GenesisInvalid(
            "two founders have the same operator; each needs an account of its own"
        )
    powers = genesis_powers(stakes)
    operators = [OperatorGenesis(item.operator, item.stake) for item in founders]
    exchange = structs.replace(
        rules,
        powers=[powers[item.operator] for item in founders],
        staking=structs.replace(rules.staking, operators=operators),
    )
    validators = [structs.replace(item.keys, power=powers[item.operator]) for item in founders]
    return GenesisDraft(name, exchange, validators, epoch_ms)
