"""The errors of the EVM chain, its contracts, and the programs that run a local one.

All are listed with their codes in docs/errors.md.

RemoteFault
  ChainFault               E700
    ChainUnreachable       E701
    ChainMismatch          E702
    ChainContradiction     E703
    ChainBehind            E704
    TransactionReverted    E705
    TransactionRefused     E706
    TransactionUnmined     E707
    TokenUnfit             E708
    TokenUnsound           E734
    ChainUnfit             E709
    BlocksTooMany          E745
    VaultTooLarge          E660
    GasMoneyMissing        E710
    PaymentUnknown         E711
    TransactionReplaced    E712
    DebtUncovered          E713
  BadRollupSignature       E720
  PublicationInvalid       E750
  RootDiffers              E751
  TableUnusable            E012
  PoolOutdated             E735
  PoolLogDiffers           E736
  PoolKeysMissing          E737
LocalFault
  ArtifactUnreadable       E730
  CompilerMissing          E731
  ReadOnlyChain            E732
  PreparedUnusable         E733
  WatchKeysUnusable        E738
  EvmStateUnusable         E740
  EvmNotReady              E741
  AnvilMissing             E742
  NoGuard                  E753
  RollupNotOpen            E754
  NotInTree                E755
  VoteFileInvalid          E756
  VoteDataMissing          E757
"""

from outcry.primitives.faults import LocalFault, RemoteFault


class ChainFault(RemoteFault, code="E700"):
    """The EVM chain or its endpoint failed."""

    advice = "check the addresses of the EVM endpoints, then repeat this"


class ChainUnreachable(ChainFault, code="E701"):
    """No EVM endpoint answered in time."""

    advice = (
        "see whether a sent transaction arrived, check the addresses of the endpoints, then "
        "repeat this"
    )

    def __init__(self, what: str, *, may_have_arrived: bool = False) -> None:
        """`may_have_arrived` says that a write may have had its effect all the same."""
        self.may_have_arrived = may_have_arrived
        step = "check their addresses, then repeat this"
        if may_have_arrived:
            step = "see whether the transaction arrived before you send it again"
        message = f"no EVM endpoint answered ({what}); {step}"
        super().__init__(message)


class ChainMismatch(ChainFault, code="E702"):
    """The EVM endpoint serves another chain, or one without the network's vault."""

    def __init__(self, endpoint: str, what: str) -> None:
        wrong = f"{endpoint} does not serve the network's chain: {what}"
        super().__init__(f"{wrong}; correct the address of the endpoint or the vault")


class ChainContradiction(ChainFault, code="E703"):
    """The EVM endpoint's answers cannot be used, or contradict the vault."""

    def __init__(self, what: str) -> None:
        super().__init__(
            f"the EVM endpoint gave no usable answer: {what}; repeat this, with another endpoint "
            "if it happens again"
        )


class ChainBehind(ChainFault, code="E704"):
    """The vault's history has not been read completely yet."""

    def __init__(self, reached: int, wanted: int) -> None:
        super().__init__(
            f"the history of the vault is read up to block {reached} of {wanted}; ask again: each "
            "call reads further"
        )


class TransactionReverted(ChainFault, code="E705"):
    """The contract refused the transaction.

    Another one was first if the number is wrong, or a withdrawal already claimed.
    """

    advice = "correct what the reason names. If another transaction was first, no action is needed"

    def __init__(self, reason: str) -> None:
        """`reason` is the contract's text, or empty if it gave none."""
        self.reason = reason
        super().__init__(f"the contract refused: {reason or 'it gave no reason'}")


class TransactionRefused(ChainFault, code="E706"):
    """The account lacks money for gas, gas costs too much, or its key cannot sign."""

    advice = "correct what the message names, then repeat this"

    def __init__(self, what: str) -> None:
        self.what = what
        super().__init__(f"the transaction was not sent: {what}")


class TransactionUnmined(ChainFault, code="E707"):
    """The transaction was not mined in time, and may be mined later.

    `outcry settlement deploy` can be repeated at once: it sends nothing twice.
    """

    advice = "look for it on the chain before you send another one"

    def __init__(self, tx: bytes, waited_s: float) -> None:
        self.tx = tx
        super().__init__(f"transaction 0x{tx.hex()} was not mined within {waited_s:.0f} s")


class TokenUnfit(ChainFault, code="E708"):
    """A token has fewer decimals on the chain than in the network file."""

    advice = "give it at most as many decimals as it has on the chain"

    def __init__(self, symbol: str, there: int, wanted: int) -> None:
        super().__init__(
            f"{symbol} has {there} decimals on the chain, and {wanted} are wanted in the exchange"
        )


class FactoryUnfit(ChainFault, code="E990"):
    """The contract is not this release's factory of exit contracts for the network's vault."""

    advice = "check the address, or deploy one with outcry fund deploy-factory"


class TokenUnsound(ChainFault, code="E734"):
    """The token charges a fee on transfers, or rebases its balances."""

    def __init__(self, symbol: str, why: str) -> None:
        self.why = why
        super().__init__(
            f"{symbol} cannot be in a vault: {why}; choose another token, or a wrapped form of it "
            "with constant balances"
        )


class ChainUnfit(ChainFault, code="E709"):
    """The chain has no BLS precompiles for the signatures of validators."""

    def __init__(self) -> None:
        super().__init__(
            "the chain has no BLS precompiles (EIP-2537), so a vault there could never take a "
            "rollup block; choose a chain with the Prague upgrade"
        )


class BlocksTooMany(ChainFault, code="E745"):
    """A new vault would wait for more blocks than the chain makes in its window."""

    advice = "lower blocks_min in the network file, or leave it out to have it measured"

    def __init__(self, wanted: int, made: int) -> None:
        super().__init__(
            f"money would wait for {wanted:,} blocks, and the chain makes at most {made:,} in a "
            "window"
        )


class VaultTooLarge(ChainFault, code="E660"):
    """Deploying the vault takes more gas than the endpoint or a block allows."""

    advice = (
        "use an endpoint that has a higher gas cap for estimates (in geth: --rpc.gascap), or a "
        "chain with larger blocks"
    )

    def __init__(self, why: str) -> None:
        super().__init__(f"the vault cannot be deployed: {why}")


class GasMoneyMissing(ChainFault, code="E710"):
    """The account cannot pay the gas for the deployment."""

    advice = "send it as much of the chain's coin as the message names"

    def __init__(self, owned_wei: int, wanted_wei: int) -> None:
        message = (
            f"the account owns {owned_wei} wei, and up to {wanted_wei} are needed; send it "
            f"{(wanted_wei - owned_wei) / 10**18:.6f} of the chain's coin"
        )
        super().__init__(message)


class PaymentUnknown(ChainFault, code="E711"):
    """The call is not a payment out of the vault, and could cost you money."""

    def __init__(self) -> None:
        super().__init__(
            "this call is not a payment out of the vault, and could cost you money; do not send it"
        )


class TransactionReplaced(ChainFault, code="E712"):
    """Another transaction took the nonce of this one, which will never be mined.

    Use a key that no other program uses.
    """

    advice = "see on the chain what was mined instead, and repeat this only if it is still missing"

    def __init__(self, tx: bytes) -> None:
        self.tx = tx
        super().__init__(
            f"transaction 0x{tx.hex()} will never be mined: another one took its place"
        )


class DebtUncovered(ChainFault, code="E713"):
    """The wallet has too few tokens on the chain to pay the debt of a position."""

    advice = (
        "send the rest to that address, and repeat the command. Or pay with collateral, once debts "
        "can be settled: outcry exit-settle --own"
    )

    def __init__(self, due: str, held: str, address: str) -> None:
        super().__init__(f"the debts that are left need {due}, and {address} has {held}")


class BadRollupSignature(RemoteFault, code="E720"):
    """A rollup block's signature is not an aggregate of BLS signatures."""

    def __init__(self) -> None:
        super().__init__(
            "the signature is not an aggregate of BLS signatures; sign the rollup block's digest "
            "with the validators' anchor keys"
        )


class PublicationInvalid(RemoteFault, code="E750"):
    """The data that a rollup block published cannot be read."""

    def __init__(self, what: str) -> None:
        super().__init__(
            f"a rollup block published data that cannot be read ({what}); check the address of the "
            "vault, or use another EVM endpoint"
        )


class RootDiffers(RemoteFault, code="E751"):
    """The balances or withdrawals that a rollup block published differ from what validators signed.

    If all endpoints agree, validators hide who owns what.
    """

    def __init__(self, number: int, what: str) -> None:
        super().__init__(
            f"the {what} published up to rollup block {number} are not those that validators "
            "signed; use another EVM endpoint. If it says the same, do not deposit, and withdraw "
            "what you have"
        )


class TableUnusable(RemoteFault, code="E012"):
    """A balance table cannot be read, or the vault does not confirm it."""

    def __init__(self, why: str) -> None:
        super().__init__(
            f"the balance table cannot be used: {why}; name another one with --table, or leave "
            "that option out to read the chain alone"
        )


class PoolOutdated(RemoteFault, code="E735"):
    """A saved log of the private pool is damaged, or does not match the last rollup block."""

    advice = "repeat the command without --kit, or with a newer kit"


class PoolLogDiffers(RemoteFault, code="E736"):
    """The published log of the private pool does not give the roots that validators signed."""

    def __init__(self, what: str) -> None:
        super().__init__(
            f"the pool's log has other {what} than its validators signed; use another EVM "
            "endpoint, kit or table, or read all logs with: outcry exit --replay"
        )


class PoolKeysMissing(RemoteFault, code="E737"):
    """Withdrawing private notes from the vault requires the network's proving keys."""

    advice = "get that file from a validator or any other user, and name it with --keys"


class ArtifactUnreadable(LocalFault, code="E730"):
    """A compiled contract is missing or damaged."""

    def __init__(self, name: str, what: str) -> None:
        super().__init__(
            f"the compiled contract {name} is unusable ({what}); install Outcry again, or run "
            "python -m outcry.settlement.compile in a clone"
        )


class CompilerMissing(LocalFault, code="E731"):
    """The pinned version of vyper is not installed.

    Compiling contracts takes it.
    """

    def __init__(self, what: str) -> None:
        super().__init__(f"{what}; install the test dependencies")


class ReadOnlyChain(LocalFault, code="E732"):
    """The chain was opened without a key, and can only be read."""

    def __init__(self) -> None:
        super().__init__(
            "the chain was opened without a key; open it with the key that pays for transactions"
        )


class PreparedUnusable(LocalFault, code="E733"):
    """An interrupted deployment does not fit this chain, network file or nonce."""

    advice = "repeat it with its first chain and network file, or move its file away"

    def __init__(self, why: str) -> None:
        super().__init__(f"the deployment that was started before cannot continue: {why}")


class WatchKeysUnusable(LocalFault, code="E738"):
    """The file with a validator's watch keys is missing, damaged, or another node's."""

    advice = "restore data/watch.keys from a backup, or ask another validator of the last set"


class NoGuard(LocalFault, code="E753"):
    """The network's vault is older than the third, and takes no alarms."""

    def __init__(self) -> None:
        super().__init__(
            "this network's vault takes no alarms; see docs/operations/keys.md, Forged blocks"
        )


class RollupNotOpen(LocalFault, code="E754"):
    """The rollup block is final, was dropped, or is not in the vault."""

    def __init__(self, number: int) -> None:
        super().__init__(
            f"rollup block {number} is final, was dropped, or is not in the vault; list the open "
            "ones with: outcry settlement alarms"
        )


class NotInTree(LocalFault, code="E755"):
    """The address is no operator in the tree of validators that judges the rollup block."""

    def __init__(self, address: str) -> None:
        super().__init__(
            f"the vault does not know {address} as an operator; use the wallet that operated the "
            "validator a week ago"
        )


class VoteFileInvalid(LocalFault, code="E756"):
    """A signed alarm or confirmation, or the request for one, cannot be used."""

    advice = "check that it is the right file, or have it written again"


class VoteDataMissing(LocalFault, code="E757"):
    """The node lacks the validators or the earlier rollup block that a vote needs."""

    advice = "choose the first block that differs, or use another operator's file with --request"


class EvmStateUnusable(LocalFault, code="E740"):
    """The embedded chain's directory is in use, is damaged, or belongs to another chain."""

    advice = "stop the process that uses it, or choose another directory"

    def __init__(self, directory: str, what: str) -> None:
        super().__init__(f"the embedded chain cannot use {directory}: {what}")


class EvmNotReady(LocalFault, code="E741"):
    """The embedded chain did not start in time."""

    def __init__(self, url: str, waited_s: float) -> None:
        super().__init__(
            f"no EVM chain answered at {url} within {waited_s:.0f} s; read its log, then start it "
            "again"
        )


class AnvilMissing(LocalFault, code="E742"):
    """The program anvil is not installed.

    Only some tests and networks need it.
    """

    def __init__(self) -> None:
        super().__init__(
            "no anvil binary found; run make setup-extras, or point OUTCRY_ANVIL at one"
        )
