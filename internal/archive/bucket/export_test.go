package bucket

// FindEndpoint lets a test see the endpoint without a request to it.
var FindEndpoint = findEndpoint
