package peer

import "net"

// answerFeatures is the last field of each answer to a preface. Its bit 0 says that the node takes connections of
// KindQuestions. A node at feature level 21 dials that kind only after it has seen the bit.
const answerFeatures = "\x01"

// QuestionListener returns the listener for connections of KindQuestions.
func (m *Mux) QuestionListener() net.Listener { return m.queues[KindQuestions] }
