# pragma version 0.4.3
# pragma evm-version prague
# An ERC-20 as USDT is: nothing returns anything, an allowance changes only from or to zero, and
# transfers may cost a fee.

decimals: public(constant(uint8)) = 6
balanceOf: public(HashMap[address, uint256])
allowance: public(HashMap[address, HashMap[address, uint256]])
fee_percent: uint256
taxed: address


@deploy
def __init__(fee_percent: uint256):
    self.fee_percent = fee_percent


@external
def tax_only(receiver: address):
    self.taxed = receiver


@external
def mint(owner: address, amount: uint256):
    self.balanceOf[owner] += amount


@external
def approve(spender: address, amount: uint256):
    assert amount == 0 or self.allowance[msg.sender][spender] == 0
    self.allowance[msg.sender][spender] = amount


@external
def transfer(receiver: address, amount: uint256):
    self._move(msg.sender, receiver, amount)


@external
def transferFrom(sender: address, receiver: address, amount: uint256):
    self.allowance[sender][msg.sender] -= amount
    self._move(sender, receiver, amount)


@internal
def _move(sender: address, receiver: address, amount: uint256):
    self.balanceOf[sender] -= amount
    self.balanceOf[receiver] += amount
    if self.taxed in [empty(address), receiver]:
        self.balanceOf[receiver] -= amount * self.fee_percent // 100
