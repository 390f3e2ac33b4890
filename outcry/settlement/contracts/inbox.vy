# pragma version 0.4.3
# pragma evm-version prague
"""
@title What people tell the exchange, in order
@license Apache-2.0
@dev The running hash after each entry stays for ever. So a rollup block that was signed before the
    newest entry can be checked, and what none has consumed can be proved in one step.
"""

event Entry:
    index: indexed(uint256)
    kind: uint256
    account: indexed(address)
    token: uint256
    units: uint256
    accumulator: bytes32
    actions: Bytes[ACTIONS_BYTES_MAX]

DEPOSIT: constant(uint256) = 0
WITHDRAW: constant(uint256) = 1
CLOSE: constant(uint256) = 3  # 2 cancels all orders
ACT: constant(uint256) = 4
ACTIONS_BYTES_MAX: constant(uint256) = 1_024  # anchors.ACTIONS_BYTES_MAX
ENTRIES_PER_SECOND: constant(uint256) = 4  # slower than the exchange consumes them

entry_count: public(uint256)
accumulator_at: public(HashMap[uint256, bytes32])  # by the number of entries that it covers
request_time: public(HashMap[uint256, uint256])  # since when it waits; zero for deposits
payer: public(HashMap[uint256, address])  # of a deposit for somebody else, otherwise zero


@internal
def deposit(account: address, token: uint256, units: uint256):
    index: uint256 = self._append(DEPOSIT, account, token, units, b"")
    if account != msg.sender:
        self.payer[index] = msg.sender


@internal
def request(
    kind: uint256,
    token: uint256,
    units: uint256,
    actions: Bytes[ACTIONS_BYTES_MAX],
    consumed: uint256,
):
    """
    @notice Note what the caller wants; the exchange has `consumed` so many entries.
    @dev Those before it come first. If their time counted, a flood of them would end the exchange.
    """
    index: uint256 = self._append(kind, msg.sender, token, units, actions)
    before: uint256 = index - consumed
    self.request_time[index] = block.timestamp + before // ENTRIES_PER_SECOND


@internal
def _append(
    kind: uint256,
    account: address,
    token: uint256,
    units: uint256,
    actions: Bytes[ACTIONS_BYTES_MAX],
) -> uint256:
    index: uint256 = self.entry_count
    accumulator: bytes32 = keccak256(
        concat(
            abi_encode(self.accumulator_at[index], index, kind, account, token, units), actions
        )
    )
    self.entry_count = index + 1
    self.accumulator_at[index + 1] = accumulator
    log Entry(
        index=index,
        kind=kind,
        account=account,
        token=token,
        units=units,
        accumulator=accumulator,
        actions=actions,
    )
    return index


@internal
@view
def is_deposit(index: uint256, account: address, token: uint256, units: uint256) -> bool:
    """
    @dev A deposit has no actions, which would stand at the end.
    """
    return self.accumulator_at[index + 1] == keccak256(
        abi_encode(self.accumulator_at[index], index, DEPOSIT, account, token, units)
    )


@internal
@view
def payer_of(index: uint256, account: address) -> address:
    """
    @notice Who paid the deposit `index` for `account`.
    """
    payer: address = self.payer[index]
    return account if payer == empty(address) else payer
