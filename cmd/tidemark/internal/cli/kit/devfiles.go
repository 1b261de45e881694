package kit

import "path/filepath"

// DevDataDir is the default data directory of a local cluster.
const DevDataDir = "tidemark-dev"

// SigningKeyFile has the private key for the tokens of --chat and --users.
func SigningKeyFile(dataDir string) string { return filepath.Join(dataDir, "chat-token.key") }
