# pragma version 0.4.3
# pragma evm-version prague
"""
@title Many reads in one call
@license Apache-2.0
@notice It is on no chain: a call gives this code to an unused address.
"""

CALLS_MAX: constant(uint256) = 256
ANSWER_BYTES_MAX: constant(uint256) = 704
CALL_GAS_MAX: constant(uint256) = 300_000
RETURN_GAS: constant(uint256) = 1_000_000


@external
@view
def read(calls: Bytes[65536]) -> DynArray[Bytes[ANSWER_BYTES_MAX], CALLS_MAX]:
    """
    @param calls For each an address, the length of its data in 12 bytes, and the data.
    @return The answers to as many as the gas allows; an empty one for a call that fails.
    """
    answers: DynArray[Bytes[ANSWER_BYTES_MAX], CALLS_MAX] = []
    start: uint256 = 0
    for _: uint256 in range(CALLS_MAX):
        if start == len(calls) or msg.gas < CALL_GAS_MAX + RETURN_GAS:
            break
        head: uint256 = extract32(calls, start, output_type=uint256)
        size: uint256 = head % 2**96
        succeeded: bool = False
        answer: Bytes[ANSWER_BYTES_MAX] = b""
        succeeded, answer = raw_call(
            convert(head >> 96, address),
            slice(calls, start + 32, size),
            max_outsize=ANSWER_BYTES_MAX,
            gas=CALL_GAS_MAX,
            is_static_call=True,
            revert_on_failure=False,
        )
        if not succeeded:
            answer = b""
        answers.append(answer)
        start += 32 + size
    return answers
