package buckettest

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/xml"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/housekeeping/archive/bucket"
)

// pageSize is the most objects that S3 lists in one answer.
const pageSize = 1000

// Server serves any bucket as the S3 bucket BucketName, with the requests that package bucket makes. Around a Faulty it
// gives other processes a store that fails (status 503), hangs, and loses answers (a broken connection). Each request
// is one call of the bucket, except that the parts of an upload wait in memory for its completion. The server checks
// the access key, but no signature: listen on loopback only.
type Server struct {
	Bucket bucket.Bucket
	// Versioning is the status that the bucket reports: empty, "Enabled" or "Suspended".
	Versioning string

	requests atomic.Int64
	mu       sync.Mutex
	// uploads has the parts of each upload by their numbers.
	uploads map[string]map[int][]byte
}

// Requests returns the number of requests so far.
func (s *Server) Requests() int { return int(s.requests.Load()) }

// Uploads returns the number of multipart uploads that are neither complete nor aborted.
func (s *Server) Uploads() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.uploads)
}

// refusal is an error of S3.
type refusal struct {
	XMLName xml.Name `xml:"Error"`
	Code    string
	status  int
}

func (r refusal) Error() string { return r.Code }

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.requests.Add(1)
	// net/http ends the context of a request whose client has left only after the body was read.
	body, err := io.ReadAll(r.Body)
	if err == nil {
		err = s.serve(w, r, body)
	}
	answer := refusal{Code: "ServiceUnavailable", status: http.StatusServiceUnavailable}
	switch {
	case err == nil:
		return
	case errors.Is(err, ErrAnswerLost):
		panic(http.ErrAbortHandler)
	case errors.Is(err, bucket.ErrNotFound):
		answer = refusal{Code: "NoSuchKey", status: http.StatusNotFound}
	default:
		errors.As(err, &answer)
	}
	w.WriteHeader(answer.status)
	_ = xml.NewEncoder(w).Encode(answer) // The client may have left.
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request, body []byte) error {
	ctx := r.Context()
	query := r.URL.Query()
	bucketName, name, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	switch {
	case !strings.Contains(r.Header.Get("Authorization"), "Credential="+AccessKey+"/"):
		return refusal{Code: "InvalidAccessKeyId", status: http.StatusForbidden}
	case bucketName != BucketName:
		return refusal{Code: "NoSuchBucket", status: http.StatusNotFound}
	case query.Has("versioning"):
		if err := s.Bucket.Check(ctx); err != nil {
			return err
		}
		return writeXML(w, "VersioningConfiguration", struct{ Status string }{s.Versioning})
	case query.Has("list-type"):
		return s.list(ctx, w, query.Get("prefix"), query.Get("continuation-token"))
	case query.Has("uploads") || query.Has("uploadId"):
		return s.multipart(w, r, name, body)
	case r.Method == http.MethodPut:
		return s.Bucket.Put(ctx, name, bytes.NewReader(body), int64(len(body)))
	case r.Method == http.MethodGet:
		return s.get(ctx, w, name)
	case r.Method == http.MethodDelete:
		err := s.Bucket.Delete(ctx, name)
		if err == nil {
			w.WriteHeader(http.StatusNoContent)
		}
		return err
	}
	return refusal{Code: "NotImplemented", status: http.StatusNotImplemented}
}

func writeXML(w io.Writer, name string, value any) error {
	return xml.NewEncoder(w).EncodeElement(value, xml.StartElement{Name: xml.Name{Local: name}})
}

func (s *Server) get(ctx context.Context, w http.ResponseWriter, name string) error {
	content, err := s.Bucket.Get(ctx, name)
	if err != nil {
		return err
	}
	defer content.Close()
	w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat)) // minio-go demands one.
	if _, err := io.Copy(w, content); err != nil {
		return ErrAnswerLost
	}
	return nil
}

func (s *Server) list(ctx context.Context, w io.Writer, prefix, after string) error {
	var objects []bucket.Object
	for object, err := range s.Bucket.List(ctx, prefix) {
		if err != nil {
			return err
		}
		if object.Name > after {
			objects = append(objects, object)
		}
	}
	slices.SortFunc(objects, byName)
	type entry struct {
		Key          string
		Size         int64
		LastModified time.Time
	}
	var page struct {
		Contents              []entry
		IsTruncated           bool
		NextContinuationToken string
	}
	if page.IsTruncated = len(objects) > pageSize; page.IsTruncated {
		objects = objects[:pageSize]
		page.NextContinuationToken = objects[pageSize-1].Name
	}
	for _, o := range objects {
		page.Contents = append(page.Contents, entry{o.Name, o.Size, o.Modified.UTC()})
	}
	return writeXML(w, "ListBucketResult", page)
}

func (s *Server) multipart(w http.ResponseWriter, r *http.Request, name string, body []byte) error {
	whole, err := s.changeUpload(w, r, body)
	if whole == nil {
		return err
	}
	if err := s.Bucket.Put(r.Context(), name, bytes.NewReader(whole), int64(len(whole))); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.uploads, r.URL.Query().Get("uploadId"))
	return writeXML(w, "CompleteMultipartUploadResult", struct{ Bucket, Key string }{BucketName, name})
}

// changeUpload begins or aborts an upload, or adds a part. For a completion it returns the whole object.
func (s *Server) changeUpload(w http.ResponseWriter, r *http.Request, body []byte) (whole []byte, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	query := r.URL.Query()
	id := query.Get("uploadId")
	switch parts := s.uploads[id]; {
	case query.Has("uploads"):
		if s.uploads == nil {
			s.uploads = map[string]map[int][]byte{}
		}
		id = rand.Text()
		s.uploads[id] = map[int][]byte{}
		return nil, writeXML(w, "InitiateMultipartUploadResult", struct {
			ID string `xml:"UploadId"`
		}{id})
	case parts == nil:
		return nil, refusal{Code: "NoSuchUpload", status: http.StatusNotFound}
	case r.Method == http.MethodDelete:
		delete(s.uploads, id)
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodPut:
		number, err := strconv.Atoi(query.Get("partNumber"))
		parts[number] = body
		return nil, err
	default:
		for number := 1; number <= len(parts); number++ {
			if number < len(parts) && len(parts[number]) < bucket.MinPartBytes {
				return nil, refusal{Code: "EntityTooSmall", status: http.StatusBadRequest}
			}
			whole = append(whole, parts[number]...)
		}
	}
	return whole, nil
}
