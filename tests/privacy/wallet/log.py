"""A pool's log that believes every draft, and people whose wallets read it."""

from random import Random

from outcry.features.notes.lib.drafts import Draft, RelayBinding, draft, shield
from outcry.features.notes.lib.keys import SpendingKey
from outcry.features.notes.lib.planning import Payment, Step, Transfer, Withdrawal, plan
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.types.actions import Shield, Spend
from outcry.primitives import codec
from outcry.primitives.notes.claims import PROOF_BYTES
from outcry.primitives.notes.entries import PoolEntry, Shielding, Spending

NETWORK = b"N" * 32
CARRIAGE = RelayBinding(NETWORK, b"C" * 20, 100)
NO_PROOF = bytes(PROOF_BYTES)
FEE = 2


class Log:
    """Entries in their order. Each comes a second after the one before."""

    def __init__(self, seed: int = 1) -> None:
        self.random = Random(seed)
        self.entries: list[PoolEntry] = []

    @property
    def wires(self) -> list[bytes]:
        return [codec.encode(entry) for entry in self.entries]

    def shield(self, account: bytes, action: Shield) -> int:
        told = action.token, action.units, action.address, action.box
        return self._add(Shielding(self._now_ms, account, *told))

    def spend(self, action: Spend) -> int:
        public = set(Spending.__struct_fields__) & set(Spend.__struct_fields__)
        return self._add(Spending(self._now_ms, **{name: getattr(action, name) for name in public}))

    @property
    def _now_ms(self) -> int:
        return 1_000 * len(self.entries)

    def _add(self, entry: PoolEntry) -> int:
        self.entries.append(entry)
        return len(self.entries) - 1


class Person:
    """Somebody with an EVM `secret`. What it does returns the number of its last entry."""

    def __init__(self, log: Log, secret: bytes) -> None:
        self.log = log
        self.account = secret[:20]
        self.key = SpendingKey.of(secret)
        self.address = self.key.address
        self.drafts: list[Draft] = []
        self._wallet = Wallet(self.key.viewing)

    @property
    def wallet(self) -> Wallet:
        self._wallet.read(self.log.wires[self._wallet.entries :])
        return self._wallet

    def shield(self, units: int, token: int = 0, memo: str = "", account: bytes = b"") -> int:
        action = shield(self.key.viewing, token, units, memo, self.log.random.randbytes)
        return self.log.shield(account or self.account, action)

    def pay(self, payee: "Person", units: int, token: int = 0, memo: str = "") -> int:
        return self.transfer(Payment(token, units, payee.address, memo))

    def withdraw(self, units: int, recipient: bytes = b"R" * 20, token: int = 0) -> int:
        return self.transfer(Withdrawal(token, units, recipient))

    def transfer(self, transfer: Transfer) -> int:
        while True:
            step = plan(self.wallet.notes(), transfer, FEE).step
            entry = self.log.spend(self.draft(step).spend(NO_PROOF))
            if step.transfer is not None:
                return entry

    def draft(self, step: Step) -> Draft:
        self.drafts.append(draft(self.wallet, self.key, step, CARRIAGE, self.log.random.randbytes))
        return self.drafts[-1]
