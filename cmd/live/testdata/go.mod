// This keeps the cases out of the source that simrun carries and copies.
module cases
