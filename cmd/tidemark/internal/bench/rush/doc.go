// Package rush measures a messenger at its rush hour: the time from one user's device to another's, through gateways
// and nodes, and the highest rate of messages that they sustain.
//
// A population says who talks to whom. Each user who is online has a phone, which sends what the device layer sends
// but stores no message. A step has the users write at one rate, whatever the servers do. The checker sees every
// message leave and arrive, and ends the run if one is lost, doubled or out of order.
package rush
