package bench

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark/rpc/tidemarkv1"
	"tidemark/testbed/measure"
)

// http returns a call that posts JSON to the leader, and decodes the answer.
func (a *appender) http(ctx context.Context) (func(context.Context, int) error, error) {
	asking, cancel := context.WithTimeout(ctx, measure.AskTimeout)
	defer cancel()
	if _, err := a.leader(asking); err != nil {
		return nil, err
	}
	nodes, err := a.LeaderAndFollower(ctx, a.sdk)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{MaxIdleConnsPerHost: a.Callers, DisableCompression: true}
	a.ends = append(a.ends, transport.CloseIdleConnections)
	client := a.Credentials.HTTPClient(transport)
	address := "http://" + nodes[0].HTTP + tidemarkv1.TimelineService_Append_FullMethodName
	return func(ctx context.Context, _ int) error { return postAppend(ctx, client, address, a.request()) }, nil
}

func postAppend(ctx context.Context, client *http.Client, address string, message proto.Message) error {
	body, err := protojson.Marshal(message)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusCreated {
		return fmt.Errorf("%s: %.200s", response.Status, body)
	}
	return protojson.Unmarshal(body, &tidemarkv1.AppendResponse{})
}
