# pragma version 0.4.3
# pragma evm-version prague
# An owner, a token and an operator contract. Once armed, it calls back the next time.

balanceOf: public(HashMap[address, uint256])
_to: address
_data: Bytes[512]


@external
def run(to: address, calls: DynArray[Bytes[160], 64]):
    for data: Bytes[160] in calls:
        raw_call(to, data)


@external
def arm(to: address, data: Bytes[512]):
    self._to = to
    self._data = data


@external
def admits(state: uint256, sender: address, hash: bytes32, credential: Bytes[1_024]) -> bool:
    self._call_back()
    return credential == b"" or credential == abi_encode(hash)


@external
def transferFrom(sender: address, receiver: address, amount: uint256) -> bool:
    if self._call_back():
        return False  # as if the sender had spent the money meanwhile
    self.balanceOf[receiver] += amount
    return True


@external
@payable
def __default__():
    self._call_back()


@internal
def _call_back() -> bool:
    to: address = self._to
    if to != empty(address):
        self._to = empty(address)
        raw_call(to, self._data)
    return to != empty(address)
