"""A proven state on a devnet's chain, with the devnet's tokens."""

from pathlib import Path
from typing import TYPE_CHECKING

from outcry.devnet.layout import Layout
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import dev_key

if TYPE_CHECKING:
    from outcry.features.states.settlement.chain import StatesChain

OWNER_STAKE = 100_000 * 10**18  # the owner is filled up to so much, and to so much of the coin
OWNER_WEI = 100 * 10**18
DECIMALS_MAX = 8  # of a token in the state, as in the devnet's exchange
_MINTER, _OWNER = 0, 1  # among the funded accounts


class DevnetStates:
    """What `outcry state` needs of a devnet. Errors: `NoCluster`."""

    def __init__(self, layout: Layout) -> None:
        cluster = layout.load()
        self.evm, self.stake_token = cluster.evm, cluster.tokens["XOM"]
        self.folder = layout.root / "states"
        self.address_file = self.folder / "contract"
        self._tokens = [bytes.fromhex(address[2:]) for address in cluster.tokens.values()]

    @property
    def secret(self) -> bytes:
        """The key of the owner and operator, if the user has no wallet."""
        return dev_key(_OWNER)

    def fund(self, owner: bytes) -> None:
        """Give an address stake tokens and gas money. Errors: `ChainFault`."""
        from outcry.features.states.settlement.connection import COIN, EvmConnection, StateCall

        stake = bytes.fromhex(self.stake_token[2:])
        with EvmConnection([self.evm], dev_key(_MINTER)) as minter:
            if (missing := OWNER_STAKE - minter.balance(stake, owner)) > 0:
                minter.send(minter.erc20(stake).call("mint", owner, missing))
            if (missing := OWNER_WEI - minter.balance(COIN, owner)) > 0:
                minter.send(StateCall(owner, b"", missing))

    def register(self, chain: "StatesChain", records: Path) -> int:
        """Register a state that the sender owns and operates, once for these `records`.

        Errors: `ChainFault`.
        """
        from outcry.features.states.settlement.chain import StateTerms
        from outcry.features.states.settlement.state import StateContract

        own = chain.sender.address
        terms = StateTerms(own, chain.by_list.address, chain.plan.bond, chain.plan.inbox_fee)
        receipt = chain.send(chain.register_state(terms, own), records / "state.json")
        state = StateContract(chain, chain.opened_by(receipt)[0])
        for token in self._tokens[len(state.token_ids()) :]:
            scale = 10 ** max(0, chain.decimals(token) - DECIMALS_MAX)
            if not chain.token_id(token, scale):
                chain.send(chain.register_token(token, scale))
            chain.send(state.list_token(chain.token_id(token, scale)))
        chain.send(state.set_operator(own, is_listed=True), records / "operator.json")
        chain.send(state.post_bond(), records / "bond.json")
        replace_file(self.address_file, checksum_address(chain.states.address).encode())
        return state.number
