package recipes

import (
	"errors"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestOffersHaveALowPriorityAndStayOutOfTheInbox(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		m, ctx := startMessenger(t), t.Context()
		must.Get(0, SubscribeToOffers(ctx, m.backend, "conv/offers", "user:ann"))
		if _, err := m.backend.SetPriority(ctx, "conv/offers", "urgent"); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("an unknown priority gives %v", err)
		}
		sent := must.Get(m.backend.Append(ctx, client.Draft{Timeline: "conv/offers", Sender: "service:chat"}))
		seen := must.Get(m.signIn("ann", "phone").Timeline(ctx, "conv/offers"))
		if sent.Inboxes != 0 || seen.Last != 1 || seen.Attributes[tidemark.PriorityAttribute] != "low" {
			t.Errorf("the offer reached %d inboxes, and Ann sees %+v", sent.Inboxes, seen)
		}
	})
}

func TestAPaymentIsOneMessageWithThreeTexts(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		m, ctx := startMessenger(t), t.Context()
		must.Get(0, CreateGroup(ctx, m.backend, "conv/1", "user:ann", "Tides"))
		must.Get(0, AnnouncePayment(ctx, m.backend, "conv/1", "user:ann", "user:bob"))
		inbox := must.Get(m.signIn("ann", "phone").Read(ctx, "inbox/user:ann")).Messages
		got := inbox[len(inbox)-1]
		if string(got.Payload) != "The bill is paid" || got.Attributes["text/user:ann"] != "You have paid" ||
			got.Attributes["text/user:bob"] != "You were paid" {
			t.Errorf("Ann gets %+v", got)
		}
	})
}
