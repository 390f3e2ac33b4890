# pragma version 0.4.3
# pragma evm-version prague
# An ERC-20 as USDT is: a transfer returns nothing and may cost a fee, and a frozen address can
# receive but not send.

event Transfer:
    sender: indexed(address)
    receiver: indexed(address)
    amount: uint256

decimals: public(constant(uint8)) = 6
balanceOf: public(HashMap[address, uint256])
frozen: address
fee: uint256


@external
def behave(frozen: address, fee: uint256):
    self.frozen = frozen
    self.fee = fee


@external
def mint(owner: address, amount: uint256):
    self.balanceOf[owner] += amount


@external
def transfer(receiver: address, amount: uint256):
    assert msg.sender != self.frozen, "frozen"
    self.balanceOf[msg.sender] -= amount
    self.balanceOf[receiver] += amount - self.fee
    log Transfer(sender=msg.sender, receiver=self, amount=self.fee)
    log Transfer(sender=msg.sender, receiver=receiver, amount=amount - self.fee)
