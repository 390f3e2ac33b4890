"""The sizes of a crash's crowd: how many traders are on the losing side, and how many borrow. The
command line reads this at each start, so it imports nothing."""

CROWD_TRADERS = 6  # if nobody holds a position
CROWD_TRADERS_MAX = 24
BORROWERS_MAX = 100
