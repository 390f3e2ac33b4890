# pragma version 0.4.3
# pragma evm-version prague
# As USDT: a transfer returns nothing, a frozen address can receive but not send, and the issuer can
# seize tokens.

decimals: public(constant(uint8)) = 6
balanceOf: public(HashMap[address, uint256])
allowance: public(HashMap[address, HashMap[address, uint256]])
frozen: address


@external
def freeze(owner: address):
    self.frozen = owner


@external
def seize(owner: address):
    self.balanceOf[owner] //= 2


@external
def mint(owner: address, amount: uint256):
    self.balanceOf[owner] += amount


@external
def approve(spender: address, amount: uint256):
    self.allowance[msg.sender][spender] = amount


@external
def transfer(receiver: address, amount: uint256):
    assert msg.sender != self.frozen, "frozen"
    self.balanceOf[msg.sender] -= amount
    self.balanceOf[receiver] += amount


@external
def transferFrom(payer: address, receiver: address, amount: uint256):
    self.allowance[payer][msg.sender] -= amount
    self.balanceOf[payer] -= amount
    self.balanceOf[receiver] += amount
