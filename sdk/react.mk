.PHONY: test-react

##@ React

test-react: examples/chat/node_modules ## follow docs/start/react.md with the latest commit, and chat; needs Node, Chromium and the npm registry
	node --test --test-reporter=spec examples/react/test/page.test.js
