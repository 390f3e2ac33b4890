"""A validator's services for private positions, apart from executing the rules of loans.

service    all of it, put together for one node
blocks     waiting for the next block
reporting  its part in the watch: keys, vouchers, exposed secrets
keeping    its watch keys in a file, for the time after the end
proposing  discovery, and its own rounds
provers    the proofs of a round, on all cores
routes     the API's routes about loans
"""
