package kit

import (
	"net"
	"strconv"

	"tidemark/cmd/tidemark/internal/exit"
)

// HTTPUsage describes the flag --http, whose value HTTPAddresses takes.
const HTTPUsage = "addresses of the nodes' HTTP ports, in the order of --endpoints; client port + 2 by default"

// httpOffset is how far above its client port a node of "tidemark dev" serves HTTP.
const httpOffset = 2

// HTTPAddresses returns the given addresses of the nodes' HTTP ports, or else the usual ones.
func (a *App) HTTPAddresses(given []string) (addresses []string, err error) {
	if len(given) > 0 && len(given) != len(a.Global.Endpoints) {
		return nil, exit.Usagef("--http must name as many addresses as --endpoints: %d, not %d",
			len(a.Global.Endpoints), len(given))
	}
	if len(given) > 0 {
		return given, nil
	}
	for _, endpoint := range a.Global.Endpoints {
		address, err := offsetPort(endpoint, httpOffset)
		if err != nil {
			return nil, err
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}

// offsetPort adds to the port of HOST:PORT.
func offsetPort(address string, offset int) (string, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return "", exit.Usagef("--endpoints: %v", err)
	}
	n, err := strconv.Atoi(port)
	if err != nil {
		return "", exit.Usagef("--http must be given, because %q has no port number", address)
	}
	return net.JoinHostPort(host, strconv.Itoa(n+offset)), nil
}
