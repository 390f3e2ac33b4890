# pragma version 0.4.3
# pragma evm-version prague
# Gets the chain's coin, and makes a call in the middle of that payment.

target: address
data: Bytes[4_096]
was_refused: public(bool)


@external
def prepare(target: address, data: Bytes[4_096]):
    self.target = target
    self.data = data


@external
@payable
def __default__():
    self.was_refused = not raw_call(self.target, self.data, revert_on_failure=False)
