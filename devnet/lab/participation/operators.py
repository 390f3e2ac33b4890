"""Operators of a simulated network: their accounts, keys and signed requests.

    operator = Operator(3, "poor", stake=17_200 * XOM, genesis=True)
    wire = operator.envelope(domain, height, [Leave()])

Everything follows from the operator's number, so that a network is the same in every run. All
keys are real: what the exchange checks (the account's EIP-712 signature, the trading key's, the
proofs of a registration) is made and checked as anywhere. Only what validators sign in agreement
are stand-ins under the registered consensus key (see `devnet.lab.simulation.standin`).
"""

from dataclasses import dataclass

from outcry.devnet.lab.simulation.standin import StandInKey
from outcry.exchange.envelope import Scope, sign_authorization, sign_envelope
from outcry.exchange.types.actions import Action
from outcry.exchange.types.network import NodeRecord, ValidatorGenesis
from outcry.exchange.types.registration import prove_keys
from outcry.features.staking.types.actions import Join
from outcry.primitives.bls import AnchorKey
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.peer_id import peer_id_of
from outcry.primitives.secp256k1 import EvmKey

XOM = 10**8  # units of the stake token
LIFETIME_HEIGHTS = 2_000  # how long an envelope stays valid
AUTHORIZED_MS = 10 * 365 * 24 * 3_600_000  # how long a trading key stays valid
_SEED = "outcry/simulated-operator/1"
_NO_NETWORK = bytes(32)


class RegisteredKey(StandInKey):
    """Stand-in signatures under the public name of a real Ed25519 key."""

    __slots__ = ()

    def __init__(self, seed: bytes) -> None:
        super().__init__(seed)
        self.public = SigningKey(seed).public


@dataclass(frozen=True, slots=True)
class Keys:
    """A simulated validator's secret keys, with the node record and proof that register them."""

    consensus: SigningKey
    peer: SigningKey
    node: NodeRecord
    anchor_proof: bytes


class Operator:
    """One account and, if it ever registers one, its validator.

    `funds` are deposited to the account before anything else happens: those of an operator of
    the genesis are its stake, the others keep them until they join.
    """

    def __init__(self, number: int, name: str, *, stake: int, genesis: bool, funds: int) -> None:
        self.number = number
        self.name = name
        self.stake = stake
        self.genesis = genesis
        self.funds = funds
        self.owner = EvmKey(self._seed("owner"))
        self.trading = SigningKey(self._seed("trading"))
        self.signer = RegisteredKey(self._seed("consensus"))
        self._nonce = self._sequence = 0
        anchor = AnchorKey(self._seed("anchor"))
        evm = self._seed("evm")[:20]
        consensus, peer = (SigningKey(self._seed(purpose)) for purpose in ("consensus", "network"))
        node = NodeRecord(
            name, peer_id_of(peer.public), "", self._seed("sealing"), anchor.public, evm
        )
        self.keys = Keys(consensus, peer, node, anchor.prove_possession())

    @property
    def address(self) -> bytes:
        """The account; consensus knows the operator by it."""
        return self.owner.address

    def _seed(self, purpose: str) -> bytes:
        return digest(_SEED, _NO_NETWORK, self.number.to_bytes(4, "big"), purpose.encode())

    def validator(self, power: int) -> ValidatorGenesis:
        """Its validator as the genesis names it."""
        node = self.keys.node
        return ValidatorGenesis(
            name=node.name,
            consensus=self.signer.public,
            peer_id=node.peer_id,
            sealing=node.sealing,
            anchor=node.anchor,
            anchor_proof=self.keys.anchor_proof,
            evm=node.evm,
            power=power,
        )

    def join(self, network: bytes) -> Join:
        """The request to register the validator with its stake."""
        keys = self.keys
        proved = prove_keys(
            keys.consensus, keys.peer, network, self.address, keys.node, keys.anchor_proof
        )
        return Join(proved, self.stake)

    def authorization(self, domain: Domain, now_ms: int) -> bytes:
        """The owner lets the trading key trade and stake."""
        scope = Scope.TRADE | Scope.STAKE
        self._sequence += 1
        return sign_authorization(
            self.owner,
            domain,
            self.trading.public,
            scope,
            now_ms + AUTHORIZED_MS,
            self._sequence,
        )

    def envelope(self, domain: Domain, height: int, actions: list[Action]) -> bytes:
        """A signed envelope that carries `actions`."""
        nonce, self._nonce = self._nonce, self._nonce + 1
        last_valid = height + LIFETIME_HEIGHTS
        return sign_envelope(self.trading, domain.network, self.address, nonce, last_valid, actions)
