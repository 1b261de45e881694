package bucket

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"gopkg.in/ini.v1"

	"tidemark/internal/files/textfile"
)

// findCredentials makes no request. It never looks into the home directory.
func findCredentials(o Options) (*credentials.Credentials, error) {
	id := os.Getenv("AWS_ACCESS_KEY_ID")
	secret := os.Getenv("AWS_SECRET_ACCESS_KEY")
	switch {
	case o.Metadata && o.CredentialsFile != "":
		return nil, errors.New("give either --s3-credentials-file or --s3-metadata")
	case o.Metadata:
		return credentials.NewIAM(""), nil
	case o.CredentialsFile != "":
	case id != "" && secret != "":
		return credentials.NewStaticV4(id, secret, os.Getenv("AWS_SESSION_TOKEN")), nil
	case id != "" || secret != "":
		return nil, errors.New("only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set")
	}
	file := keyFile{
		name:    cmp.Or(o.CredentialsFile, os.Getenv("AWS_SHARED_CREDENTIALS_FILE")),
		profile: cmp.Or(o.Profile, os.Getenv("AWS_PROFILE"), "default"),
	}
	if file.name == "" {
		return nil, errors.New("there are no credentials for S3: give --s3-credentials-file, " +
			"set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give --s3-metadata")
	}
	_, err := file.Retrieve()
	return credentials.New(file), err
}

// keyFile provides the keys in a file. The provider of minio-go reads them only once, runs programs that the file
// names, and sends requests unsigned if a key is missing.
type keyFile struct{ name, profile string }

// IsExpired is always true. Reading a small file costs little beside a request, and misses no rotation.
func (keyFile) IsExpired() bool { return true }

func (f keyFile) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return f.Retrieve()
}

func (f keyFile) Retrieve() (credentials.Value, error) {
	text, err := textfile.Read(f.name)
	if err != nil {
		return credentials.Value{}, fmt.Errorf("read the credentials for S3: %w", err)
	}
	file, err := ini.LoadSources(ini.LoadOptions{SpaceBeforeInlineComment: true}, text)
	if err != nil {
		// The parser's error quotes a line, which may be the secret.
		return credentials.Value{}, fmt.Errorf("%s is not a credentials file of AWS: "+
			"it needs a line [%s], and lines of the form name = value, in UTF-8", f.name, f.profile)
	}
	section := file.Section(f.profile)
	keys := credentials.Value{
		AccessKeyID:     section.Key("aws_access_key_id").Value(),
		SecretAccessKey: section.Key("aws_secret_access_key").Value(),
		SessionToken:    section.Key("aws_session_token").Value(),
		SignerType:      credentials.SignatureV4,
	}
	if keys.AccessKeyID == "" || keys.SecretAccessKey == "" {
		return credentials.Value{}, fmt.Errorf(
			"%s lacks aws_access_key_id or aws_secret_access_key in the profile [%s]", f.name, f.profile)
	}
	return keys, nil
}
