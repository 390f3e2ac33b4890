# pragma version 0.4.3
# pragma evm-version prague
# Sound until `behave` names a mode: 1 refuses small transfers, such as that of a fee, 2 refuses
# balances, 3 burns all gas.

decimals: public(constant(uint8)) = 6
allowance: public(HashMap[address, HashMap[address, uint256]])
_mode: uint256
_balances: HashMap[address, uint256]


@deploy
def __init__(amount: uint256):
    self._balances[msg.sender] = amount


@external
def behave(mode: uint256):
    self._mode = mode


@external
@view
def balanceOf(owner: address) -> uint256:
    assert self._mode != 2, "paused"
    assert self._mode != 3, UNREACHABLE
    return self._balances[owner]


@external
def approve(spender: address, amount: uint256) -> bool:
    self.allowance[msg.sender][spender] = amount
    return True


@external
def transfer(receiver: address, amount: uint256) -> bool:
    assert self._mode != 1 or amount >= 10**6, "too little"
    self._balances[msg.sender] -= amount
    self._balances[receiver] += amount
    return True


@external
def transferFrom(sender: address, receiver: address, amount: uint256) -> bool:
    self.allowance[sender][msg.sender] -= amount
    self._balances[sender] -= amount
    self._balances[receiver] += amount
    return True
