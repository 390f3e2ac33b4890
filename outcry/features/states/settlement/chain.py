"""What all proven states of a deployment share: the registries of states and tokens, the burner."""

from collections.abc import Sequence
from typing import Any, NamedTuple, Self

import msgspec

from outcry.features.states.settlement.connection import BoundContract, EvmConnection, StateCall
from outcry.features.states.settlement.deployment import (
    StatesDeployment,
    artifact_of,
    verify_states,
)
from outcry.features.states.types.slots import Slot
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.deploying.discovery import described_token
from outcry.settlement.deployment import TokenDeployment
from outcry.settlement.faults import ChainContradiction
from outcry.settlement.reading import Event, Log, RpcRefused, ask
from outcry.settlement.sender import Receipt
from outcry.settlement.signing import TransactionKey

OPENED = Event("AccountOpened(uint256 indexed,address indexed,uint256)")
ENTERED = Event("Entered(uint256 indexed,uint256,uint256,uint256)")


class StateTerms(NamedTuple):
    """What never changes in a state. The contract `operators` says who can commit.

    `bond` is in the stake token's smallest unit, and `fee_max` in wei for an inbox entry.
    """

    owner: bytes
    operators: bytes
    bond: int
    fee_max: int


class BurnerAuction(NamedTuple):
    """A `lot` and its `price` in stake tokens now, in smallest units. At 0 it is not for sale."""

    lot: int
    price: int


class _SourcedLog(Log, frozen=True):
    address: str


class _Logs(msgspec.Struct):
    logs: list[_SourcedLog]


class StatesChain(EvmConnection):
    """A connection to one deployment. A method that returns a `StateCall` sends nothing."""

    def __init__(
        self,
        endpoints: Sequence[str],
        deployment: StatesDeployment,
        key: bytes | TransactionKey | None = None,
    ) -> None:
        """Trust a deployment that was verified before. Errors: `StateKeysForgeable`."""
        deployment.plan.check_keys(deployment.chain_id)
        super().__init__(endpoints, key, deployment.chain_id)
        self.deployment, self.plan = deployment, deployment.plan
        self.is_verified = False  # on this connection
        self.states = self._contract("States")
        self.blocks = self._contract("Blocks")
        self.registry = self._contract("TokenRegistry")
        self.burner = self._contract("Burner")
        self.by_list = self._contract("ListOperators")
        self.by_stake = self._contract("StakeOperators")

    @classmethod
    def connect(
        cls, endpoints: Sequence[str], address: bytes, key: bytes | TransactionKey | None = None
    ) -> Self:
        """Verify the contract `States` at this address, and connect to it.

        Errors: `StatesNotGenuine`, `StateKeysForgeable`, any other `ChainFault`.
        """
        with EvmConnection(endpoints) as plain:
            chain = cls(endpoints, verify_states(plain, address), key)
        chain.is_verified = True
        return chain

    def stake(self, amount: int) -> tuple[bytes, int]:
        """So much of the stake token, as a call `takes` it."""
        return self.plan.stake_token, amount

    def state_count(self) -> int:
        """How many states there are, with the open state 0."""
        return int(self.states.read("count"))

    def register_state(self, terms: StateTerms, fee_account: bytes) -> StateCall:
        """Begin a state; `opened_by` tells its number."""
        fee = self.stake(self.plan.state_fee)
        return self.states.call("register_state", terms, fee_account, takes=fee)

    def opened_by(self, receipt: Receipt) -> tuple[int, int]:
        """The numbers of the state and the account that a transaction has opened."""
        state, _, account = self._last_event(receipt, OPENED, "account")
        return state, account

    def entered_by(self, receipt: Receipt) -> tuple[int, Slot]:
        """The index and the slot of a transaction's last inbox entry."""
        _, index, word, _ = self._last_event(receipt, ENTERED, "inbox entry")
        return index, Slot.of(word)

    def _last_event(self, receipt: Receipt, event: Event, what: str) -> tuple[Any, ...]:
        try:
            found = ask(self.web3, "eth_getTransactionReceipt", ["0x" + receipt.tx.hex()], _Logs)
        except RpcRefused as fault:
            raise ChainContradiction(f"it does not show a receipt: {fault}") from None
        for log in reversed(found.logs):
            is_own = log.address[2:].lower() == self.states.address.hex()
            if is_own and log.topics[:1] == [event.topic]:
                return event.read(log)
        raise ChainContradiction(f"the receipt names no {what}")

    def token(self, token_id: int) -> TokenDeployment:
        """A registered token; its decimals are those of a unit. Its symbol proves nothing."""
        contract, scale = self.registry.read("token", token_id)
        return described_token(self.web3, token_id, checksum_address(contract), scale)

    def token_id(self, contract: bytes, scale: int) -> int:
        """The id of a token with this scale, or 0 if it is not registered."""
        return int(self.registry.read("ids", contract, scale))

    def burn_ppm(self, token_id: int) -> int:
        """The burner's share of fees in a token."""
        return int(self.registry.read("burn_ppm", token_id))

    def tier(self, contract: bytes) -> int:
        """A token's tier, from 1, the best, to 4."""
        return int(self.registry.read("tier", contract))

    def register_token(self, contract: bytes, scale: int) -> StateCall:
        """Register a token. Errors: ValueError if the scale is no power of ten."""
        digits, fee = len(str(scale)) - 1, self.stake(self.plan.token_fee)
        if scale != 10**digits:
            raise ValueError(f"a scale must be a power of ten, not {scale}")
        return self.registry.call("register", contract, digits, takes=fee)

    def upgrade_token(self, contract: bytes, tier: int) -> StateCall:
        """Give a token the next better tier for a year."""
        fee = self.stake(self.registry.read("upgrade_fee"))
        return self.registry.call("upgrade", contract, tier, takes=fee)

    def auction(self, token: bytes) -> BurnerAuction:
        """The burner's offer of a token."""
        lot = self.burner.read("auctions", token)[0]
        return BurnerAuction(lot, self.burner.read("price", token))

    def start_auction(self, token: bytes) -> StateCall:
        """Offer all that the burner has of a token."""
        return self.burner.call("start", token)

    def buy_lot(self, token: bytes, offer: BurnerAuction) -> StateCall:
        """Buy this lot for at most this price."""
        return self.burner.call("buy", token, *offer, takes=self.stake(offer.price))

    def inbox_fees(self, fee_account: bytes) -> int:
        """The wei that `pay_inbox_fees` would pay."""
        return int(self.states.read("inbox_fees", fee_account))

    def pay_inbox_fees(self, fee_account: bytes) -> StateCall:
        """Pay a fee account the fees of its states' inboxes."""
        return self.states.call("pay_inbox_fees", fee_account)

    def owed(self, receiver: bytes) -> int:
        """The stake tokens that `pay_owed` would pay."""
        return int(self.blocks.read("owed", receiver))

    def pay_owed(self, receiver: bytes) -> StateCall:
        """Pay an address its share of lost bonds."""
        return self.blocks.call("pay_owed", receiver)

    def _contract(self, name: str) -> BoundContract:
        artifact = artifact_of(name, self.deployment.version)
        return BoundContract(self.web3, artifact, self.deployment.address(name))
