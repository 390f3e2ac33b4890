"""The part of Solana's JSON-RPC that swaps use, with its shapes, error codes and limits.

It takes only legacy transactions and base64, and never skips the preflight.
Source: https://solana.com/docs/rpc/http
"""

from collections.abc import Callable
from functools import partial
from typing import Annotated, Any, Final, Literal

import msgspec
from solders.account import Account
from solders.pubkey import Pubkey
from solders.transaction import SanitizeError, Transaction

from outcry.devnet.chains.solana_ledger import (
    BLOCKHASH_SLOTS_MAX,
    FIRST_SLOT,
    GENESIS_HASH,
    SOL,
    PreflightFailed,
    SolanaCommitment,
    SolanaLedger,
)
from outcry.settlement.embedded.rpc import INVALID_PARAMS, JsonRpc, RpcError

# Beyond each of these: "Invalid params".
PACKET_BYTES_MAX: Final = 1_232
ACCOUNTS_ITEMS_MAX: Final = 100
FEE_ACCOUNTS_ITEMS_MAX: Final = 128
SIGNATURES_ITEMS_MAX: Final = 256
ACCOUNT_BYTES_MAX: Final = 10 << 20
AIRDROP_UNITS_MAX: Final = 100_000 * SOL
HEALTHY_SLOTS_MAX: Final = 128  # an endpoint that is further behind takes no transaction

PREFLIGHT_FAILURE, SIGNATURE_FAILURE = -32002, -32003
NODE_UNHEALTHY, CONTEXT_SLOT_NOT_REACHED = -32005, -32016

_Gift = Annotated[int, msgspec.Meta(ge=0, le=AIRDROP_UNITS_MAX)]
_Size = Annotated[int, msgspec.Meta(ge=0, le=ACCOUNT_BYTES_MAX)]
_Packet = Annotated[bytes, msgspec.Meta(max_length=PACKET_BYTES_MAX)]
_Accounts = Annotated[list[str], msgspec.Meta(max_length=ACCOUNTS_ITEMS_MAX)]
_FeeAccounts = Annotated[list[str], msgspec.Meta(max_length=FEE_ACCOUNTS_ITEMS_MAX)]
_Signatures = Annotated[list[str], msgspec.Meta(max_length=SIGNATURES_ITEMS_MAX)]


class _Config(msgspec.Struct, rename="camel"):
    """The optional last parameter of all methods. Only the devnet's airdrop has `usdc`."""

    commitment: SolanaCommitment = "finalized"
    preflight_commitment: SolanaCommitment = "finalized"
    min_context_slot: int = 0
    encoding: Literal["base64"] = "base64"
    usdc: _Gift = 0


class SolanaEndpoint(JsonRpc):
    """One node of a ledger. Tests set its `slots_behind`, and the `priority_fee` it reports."""

    def __init__(self, ledger: SolanaLedger) -> None:
        self._ledger = ledger
        self.slots_behind = self.priority_fee = 0
        methods: dict[str, tuple[Any, ...]] = {
            "getGenesisHash": (lambda _: str(GENESIS_HASH),),
            "getHealth": (self._health,),
            "getSlot": (self._slot,),
            "getBlockHeight": (lambda config: self._slot(config) - FIRST_SLOT,),
            "getLatestBlockhash": (self._blockhash,),
            "getMultipleAccounts": (self._accounts, _Accounts),
            "getMinimumBalanceForRentExemption": (lambda size, _: ledger.rent(size), _Size),
            "getRecentPrioritizationFees": (self._fees, _FeeAccounts),
            "getSignatureStatuses": (self._statuses, _Signatures),
            "sendTransaction": (self._send, _Packet),
            "requestAirdrop": (self._airdrop, str, _Gift),
        }
        self._methods = {
            name: partial(self._call, method, types) for name, (method, *types) in methods.items()
        }

    def _call(self, method: Callable[..., Any], types: list[Any], params: list[Any]) -> Any:
        """Call a method with parameters of these types, and its `_Config`."""
        given = [*params, {}] if len(params) == len(types) else params
        try:
            typed = [msgspec.convert(*one) for one in zip(given, [*types, _Config], strict=True)]
            with self._ledger.lock:
                return method(*typed)
        except (ValueError, msgspec.ValidationError, SanitizeError) as error:
            raise RpcError(INVALID_PARAMS, f"Invalid params: {error}") from None
        except PreflightFailed as failed:
            words = f"Transaction simulation failed: {failed}"
            data = {"err": failed.error, "logs": failed.logs}
            raise RpcError(PREFLIGHT_FAILURE, words, data) from None

    def _health(self, _: _Config) -> str:
        if (behind := self.slots_behind) > HEALTHY_SLOTS_MAX:
            words = f"Node is behind by {behind} slots"
            raise RpcError(NODE_UNHEALTHY, words, {"numSlotsBehind": behind})
        return "ok"

    def _slot(self, config: _Config) -> int:
        slot = max(FIRST_SLOT, self._ledger.slot(config.commitment) - self.slots_behind)
        if slot < config.min_context_slot:
            words = "Minimum context slot has not been reached"
            raise RpcError(CONTEXT_SLOT_NOT_REACHED, words, {"contextSlot": slot})
        return slot

    def _blockhash(self, config: _Config) -> dict[str, Any]:
        slot = self._slot(config)
        recent, last = str(self._ledger.blockhash(slot)), slot - FIRST_SLOT + BLOCKHASH_SLOTS_MAX
        return _at(slot, {"blockhash": recent, "lastValidBlockHeight": last})

    def _accounts(self, addresses: list[str], config: _Config) -> dict[str, Any]:
        slot = self._slot(config)
        found = [self._ledger.account(Pubkey.from_string(one), slot) for one in addresses]
        return _at(slot, [_rendered(account) if account else None for account in found])

    def _fees(self, _: list[str], config: _Config) -> list[dict[str, int]]:
        return [{"slot": self._slot(config), "prioritizationFee": self.priority_fee}]

    def _statuses(self, signatures: list[str], _: _Config) -> dict[str, Any]:
        return _at(self._slot(_Config("processed")), [self._status(one) for one in signatures])

    def _status(self, signature: str) -> dict[str, Any] | None:
        slot = self._ledger.slot_of(signature)
        for commitment in ("finalized", "confirmed", "processed"):
            if slot and slot <= (newest := self._slot(_Config(commitment))):
                return {
                    "slot": slot,
                    "confirmations": None if commitment == "finalized" else newest - slot,
                    "confirmationStatus": commitment,
                    "err": None,
                    "status": {"Ok": None},
                }
        return None

    def _send(self, packet: bytes, config: _Config) -> str:
        transaction = Transaction.from_bytes(packet)
        transaction.sanitize()
        self._slot(_Config(config.preflight_commitment, min_context_slot=config.min_context_slot))
        if not all(transaction.verify_with_results()):
            raise RpcError(SIGNATURE_FAILURE, "Transaction signature verification failure")
        self._health(config)
        return self._ledger.send(transaction)

    def _airdrop(self, address: str, lamports: int, config: _Config) -> str:
        return self._ledger.fund(address, lamports, config.usdc)


def _at(slot: int, value: object) -> dict[str, Any]:
    return {"context": {"slot": slot}, "value": value}


def _rendered(account: Account) -> dict[str, Any]:
    return {
        "lamports": account.lamports,
        "owner": str(account.owner),
        "data": [account.data, "base64"],
        "executable": account.executable,
        "rentEpoch": account.rent_epoch,
        "space": len(account.data),
    }
