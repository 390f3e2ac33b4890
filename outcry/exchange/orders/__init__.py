"""Order types beyond resting limit orders: orders that wait, hide, expire or replace each other."""
