// This keeps the recorded failures out of the source that simrun carries and copies.
module failures
