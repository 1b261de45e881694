# Sets up the older release with the files of the deployment. Its search and hook servers take their settings as flags.
for dir in deployment/machines/n1/etc/*; do
	install -m 640 -g "${dir##*/}" "$dir"/* "/etc/${dir##*/}/"
done
sed -i '/^search:/d' /etc/tidemark-gateway/gateway.yaml
rm /etc/tidemark/backup.*
at=/etc/tidemark-search/search
cat > $at.env <<END
ARGS="--ca $at.ca --token-file $at.token-file --search-cert $at.search-cert --search-key $at.search-key
  --prefix conv/"
END
at=/etc/tidemark-hooks/backend
cat > $at.env <<END
ARGS="--ca $at.ca --token-file $at.token-file --url http://127.0.0.1:8080/tidemark --secret-file $at.secret-file
  --prefix conv/ --events message,undelivered"
END
rm deployment/applied.json
