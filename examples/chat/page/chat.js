var S=class extends Error{constructor(i,n,s){super(n,s);this.reason=i}reason;name="DeviceError"},me=class extends S{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function L(t,e){return t instanceof S?t:new S(e,String(t),{cause:t})}var ke=()=>new S(
"CLOSED","the device is closed"),I=(t="the device is not connected")=>new S("OFFLINE",t);var qt={};function F(t,e,i){if(t)return t;let n=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":"";
throw new S("UNSUPPORTED",`${n}There is no ${e} here: ${i}`)}function Wn(t,e,i){if(t?.byteLength===e)return new Uint8Array(
t);throw new S("INVALID_ARGUMENT",`${i} of setCryptography must return ${e} bytes`)}function Nt(t){return qt.randomBytes?
Wn(qt.randomBytes(t),t,"randomBytes"):(F(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes t\
o setCryptography"),crypto.getRandomValues(new Uint8Array(t)))}function Re(){let t=Nt(16);return t[6]=t[6]&15|64,t[8]=t[8]&
63|128,Array.from(t,i=>i.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function Ie(t){
if(qt.sha256)return Wn(await qt.sha256(t),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",t,"buffer");let i=F(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograph\
y");return new Uint8Array(await i.digest("SHA-256",t))}async function Vn(){for(let t of["TextEncoder","atob","btoa"])F(globalThis[t],
t,"add a polyfill");Nt(1),await Ie(new Uint8Array(1))}var fo,zn,W=t=>(fo??=new(F(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(t);function xe(t){let e="";for(let i of typeof t==
"string"?W(t):t)e+=String.fromCharCode(i);return btoa(e)}function Ni(t=""){let e=atob(t),i=new Uint8Array(e.length);for(let n=0;n<
i.length;n++)i[n]=e.charCodeAt(n);return i}function et(t){return t.length/4*3-(t.endsWith("==")?2:t.endsWith("=")?1:0)}var Jn=t=>Ni(
t.payload),V=t=>(zn??=new(F(globalThis.TextDecoder,"TextDecoder","add a polyfill")),zn.decode(Jn(t))),l=t=>Number(t??0),
u=t=>l(t?.seq_id),se=(t="")=>t.split("#",1)[0]||t;function qe(t){let[e="",i=""]=/\.(\d+)/.exec(t)??[];return BigInt(Date.
parse(t.replace(e,"")))*1000000n+BigInt(i.padEnd(9,"0").slice(0,9))}var q=t=>t?Date.parse(t):0;function Se(t,e){for(let i=0,
n=Math.min(t.length,e.length);i<n;i++)if(t.charCodeAt(i)!==e.charCodeAt(i))return t.codePointAt(i)-e.codePointAt(i);return t.
length-e.length}var Ne=class{#e;constructor(e){this.#e=Array.from(e,i=>i.charCodeAt(0))}raw(e){for(let i of e)this.#e.push(i);return this}fixed(e,i){
let n=atob(e??"");for(let s=0;s<i;s++)this.#e.push(n.charCodeAt(s)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let i=BigInt(e);return this.u32(Number(BigInt.asUintN(32,i>>32n))).u32(Number(BigInt.asUintN(
32,i)))}text(e=""){let i=W(e);return this.u32(i.length).raw(i)}async hash(e){return xe((await Ie(new Uint8Array(this.#e))).
subarray(0,e))}},tt=t=>new Ne(`tidemark timeline 1
`).raw(W(t)).hash(16),it=t=>new Ne("").raw(W(t)).hash(18);async function fe(t){if(t.revision)return t.revision.original_content_hash??
"";let e=Object.entries(t.attributes??{}).sort(([n],[s])=>Se(n,s)),i=new Ne(`tidemark content 1
`).text(t.sender).text(t.type).u32(e.length);for(let[n,s]of e)i.text(n).text(s);return t.client_time?i.raw([1]).u64(qe(t.
client_time)):i.raw([0]),i.raw(await Ie(Ni(t.payload))).hash(32)}async function ho(t,e){let{source:i,revises:n}=e;if(!i&&
n?.compacted)return e.digest??"";let s=new Ne(`tidemark ${i?"reference":n?"revision":"message"} 1
`);return s.fixed(t,16).u64(e.seq_id).u64(e.server_time?qe(e.server_time):1n<<63n).text(e.message_id),i?s.text(i.timeline).
u64(i.seq_id).fixed(i.digest,16):n?s.text(e.sender).u64(n.seq_id).u64(n.revision).fixed(n.content_hash,32):s.fixed(await fe(
e),32).raw([0]),s.hash(16)}async function jt(t,e){let i=await ho(t,e).catch(()=>"");return!!i&&i===e.digest}var b=(t,e=Number.MAX_SAFE_INTEGER)=>({first:t,last:e});function C(t,e){for(let i=0,n=t.length;i<n;){let s=i+n>>>1,r=t[s];
if(r.last<e)i=s+1;else if(r.first>e)n=s;else return r}}function Lt(t,e){return e.last<e.first||(C(t,e.first)?.last??-1)>=
e.last}function B(t,e){if(e.last<e.first)return t;let i=[],n=[];for(let s of t)s.last+1<e.first?i.push(s):s.first>e.last+
1?n.push(s):e=b(Math.min(s.first,e.first),Math.max(s.last,e.last));return[...i,e,...n]}function he(t,e){if(e.last<e.first)
return t;let i=[];for(let n of t)n.first<e.first&&i.push(b(n.first,Math.min(n.last,e.first-1))),n.last>e.last&&i.push(b(
Math.max(n.first,e.last+1),n.last));return i}function nt(t,e){return t.map(i=>b(Math.max(i.first,e.first),Math.min(i.last,
e.last))).filter(i=>i.first<=i.last)}var G="a",Ft=t=>"t"+t,Te=(t,e)=>`m${t}${Qn(e)}`,st=t=>"p"+t,rt=t=>"o"+Qn(t),Qn=t=>t.toString(16).padStart(16,"0");async function Me(t,e,i){
return(await t.scan(e,i)).map(([n,s])=>{try{let r=JSON.parse(s);if(r?.constructor!==Object)throw new TypeError("no objec\
t");return r}catch(r){throw je(`the record ${JSON.stringify(n)} cannot be read`,r)}})}function je(t,e){return new S("COR\
RUPT","the local store is damaged: "+t,{cause:e})}var Bt=()=>new S("NEWER","the local store was written by a newer versi\
on");async function Yn(t,e,i){let[n]=await Me(t,G,G),s=n??{layout:i.length,reader:e,history:""},r=()=>({deletes:[],puts:new Map(
[[G,JSON.stringify(s)]])});if(n||await t.commit(r()),s.reader!==e)throw new S("OTHER_ACCOUNT","the local store belongs t\
o another account: "+s.reader);if(!(s.layout>=0&&s.layout<=i.length))throw Bt();for(let o of i.slice(s.layout)){s.layout++;
let a=r();await o(t,a),await t.commit(a)}return s}var Ut=t=>t.commit({deletes:[["","\uFFFF"]],puts:new Map});var M={Background:0,Followed:1,OnScreen:2},w={NoDoubt:0,Suspected:1,Restored:2},Xn=["newest","attributes","role","left",
"joinedMillis","hidden","hiddenAt","rewound","cleared","hiding","audience","clearedTo","recalled","unreached","dropped",
"leftAt","lostAfterMillis"],Ht="tidemark.silent";function re(t,e=0){return{id:t,priority:M.Background,intervals:[],floor:1,
complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,consumed:e,activityMillis:0,
doubt:w.NoDoubt,listed:!1,fromNow:!1}}var ot={subscribed:!1,refused:!1,unfollowable:!1,unackable:!1,resubscribed:!1,probed:!1,hiddenAsked:!1,unaccounted:!1};function Le(t){
let e=new Map(t.map(i=>[i.id,{t:i,turn:i.turn}]));return(i="")=>e.has(i)&&e.get(i).turn===e.get(i).t.turn}var Pe="broadc\
ast",Z=-1/0;function Gt(t,e){return Object.assign(re(t.id),t,{saved:e,parked:new Map,holeSince:Z,lastPush:Z,wanted:[],revised:void 0,
uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,writing:0,returned:!1,...ot})}var N=t=>t.doubt!==w.NoDoubt||t.fromNow||
!!t.joinedMillis;function U(t){t.doubt||=w.Suspected}function pe(t,{type:e="",payload:i="",attributes:n={}}){return{...t,
type:e,payload:i,attributes:n}}var ji=t=>!t.source&&!!t.revises,at=t=>!t.revises&&!t.silent,$t=class{constructor(e,i,n){
this.config=e;this.store=i;this.account=n;this.inbox="inbox/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={
pulls:0,differences:0,strangers:0};timelines=new Map;pending=new Set;parked=0;outbox=[];link;gateway={modern:!1,previews:0,
unfollowed:[]};inbox;deviceInbox;now=0;out;batch;touched=new Set;written=new Map;isFeed(e){return e===this.inbox||!this.
config.withoutPushes&&(e===Pe||e===this.deviceInbox)}isConversation(e){return e.startsWith(this.config.conversations||"c\
onv/")}hasWholeInbox(){let e=this.timelines.get(this.inbox);return this.link.live&&(e.announced<=e.complete||e.refused)}get reader(){
return this.account.reader}change(e=""){let i=this.timelines.get(e);return i&&this.touched.add(i),i}async create(e,i){let n=Gt(
re(e,i));return n.stale=e!==this.inbox,n.unseen=!0,i===0&&(n.digest=await tt(e)),this.timelines.set(e,n),this.touched.add(
n),n}deleteKey(e){this.batch.puts.delete(e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.
out.wake=Math.min(e,this.out.wake??e)}async read(e,i){let n=this.written.get(e.id),s=[],r;for(let o of nt(e.intervals,i))
for(let a=o.first;a<=o.last;a++){let c=n?.get(a)??(r??=await this.#e(e.id,a,i.last)).get(a);if(!c)throw je(`message ${a}\
 of ${e.id} is missing`);s.push(c)}return s}async#e(e,i,n){let s=await Me(this.store,Te(e,i),Te(e,n));return new Map(s.map(
r=>[u(r),r]))}async get(e,i){return C(e.intervals,i)&&(await this.read(e,b(i,i)))[0]}async shown(e,i){return await this.
get(e,i)??(u(e.newest)===i?e.newest:void 0)}put(e,i){let n=u(i);this.written.has(e.id)||this.written.set(e.id,new Map);let s=ji(
i)||this.refersToConversation(i)?pe(i,{}):i;this.written.get(e.id).set(n,s),this.#t(e,s),e.intervals=B(e.intervals,b(n,n))}#t(e,i){
let[n,s]=[u(i),u(e.newest)];!at(i)||this.isFeed(e.id)||n<s||n===s&&l(i.revision?.revision)<l(e.newest?.revision?.revision)||
(s>0||n===e.complete)&&(e.newest=i)}refersToConversation(e){return!!e.source&&this.isConversation(e.source.timeline??"")}drop(e,i){
if(nt(e.intervals,i).length===0)return;e.intervals=he(e.intervals,i),this.batch.deletes.push([Te(e.id,i.first),Te(e.id,i.
last)]);let n=this.written.get(e.id);n?.forEach((s,r)=>C(e.intervals,r)||n.delete(r))}};var Fe=1e3,Kt=class{lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;pageToken="";unlisted=new Map;pausedUntil=Z;outboxPausedUntil;ackAt};
function A(t,e,i,n){let s=t.link;s.busy.add(e),s.waiting.set(++s.lastId,r=>(s.busy.delete(e),n(r))),t.out.frames.push({id:String(
s.lastId),...i})}function j(t,e){t.link.pausedUntil=Math.max(t.link.pausedUntil,t.now+(e?.retry_after_millis||Fe))}function Zn(t,e){
if(e?.title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILABLE")return j(t,e);let i=t.now+(e.retry_after_millis||Fe);t.link.
outboxPausedUntil=Math.max(t.link.outboxPausedUntil??Z,i)}function K(t){return!t||t.retry_after_millis!==void 0||(t.status??
0)>=500||t.status===401}function Be(t,e,i){if(i?.title==="DIVERGED")U(e);else if(i?.title==="HISTORY_CHANGED")t.link.greeted=
!1,j(t,i);else if(K(i))j(t,i);else return t.emit({kind:"refused",timeline:e.id,reason:i?.title??""}),!0;return!1}function ns(t,e){let i=[t].flat(),n=o=>/^(https|wss):/.test(o),s=Math.floor(Math.random()*i.length),r;return o=>{let a=i[s++%
i.length].replace(/\/$/,""),c=r&&(n(r)||!n(a))?r:a;return r=void 0,e(c,{frame(d){r=d.goodbye?.metadata?.elsewhere??r,o.frame(
d)},closed:d=>o.closed(d)})}}var Ue=class extends S{constructor(i){super(i.title??"",`${i.title}: ${i.detail}`);this.problem=
i}problem},po=3e4,es=1e4,go=25e3,ts=8,is=2**40,Wt=class{constructor(e,i){this.options=e;this.owner=i;this.#u(po),this.#l().
catch(n=>this.end(n))}options;owner;#e=new Set;#t=new Map;#n=[];#s;#i=!1;#r=is;#o=0;#d;#c;#a;async#l(){let{user:e,device:i,
appVersion:n,dial:s}=this.options,r=await this.options.token?.();this.#i||(this.#s=s({frame:o=>this.#v(o),closed:o=>this.
end(o)}),this.#p({hello:{user:e,device:i,token:r,app_version:n}},o=>{if(!o.welcome)return this.end(I("the gateway has se\
nt no welcome"));this.#a=o.welcome.merges_receipts||void 0,this.owner.welcomed(),this.#b(Math.min(Math.max(o.welcome.heartbeat_millis??
0,100),go)),this.#g(o.welcome)}))}get dialled(){return!!this.#s}end(e){if(!this.#i){this.#i=!0,this.#e.forEach(clearTimeout),
this.#s?.close();for(let i of this.#n.splice(0))i.answered();this.owner.ended(L(e,"OFFLINE"))}}send(e){this.#i||this.#s.
send(e)}call(e){return new Promise((i,n)=>{if(this.#i)throw I();let s={request:e,answered:r=>r?i(r):n(I())};this.#n.push(
s)<=ts&&this.#m(this.#n.length-1)})}#m(e){let i=this.#n[e];i&&this.#p(i.request,n=>{this.#n.splice(this.#n.indexOf(i),1),
this.#m(ts-1),i.answered(n)})}watch(e){let i=this.#c;this.#c=e,i||this.#f()}#f(){let e=this.#c;this.#p({watch:{...e,merge_receipts:this.#a}},
({problem:i})=>{i&&K(i)?this.#h(Fe,()=>this.#f()):this.#c!==e?this.#f():this.#c=void 0})}probe(){let e=Date.now(),i=this.#s.
pongTime??es;this.#u(i);let n=this.#p({ping:{}},({pong:s={}})=>this.#y(e,s));this.#h(i,()=>this.#t.delete(n))}#v(e){if(this.#i)
return;if(this.#o++,e.goodbye)return this.end(new Ue(e.goodbye));let i=l(e.id);if(i<is)return this.owner.frame(e);let n=this.#t.
get(i);this.#t.delete(i),n?.(e)}#p(e,i){let n=++this.#r;return this.#t.set(n,i),this.send({...e,id:String(n)}),n}#h(e,i){
if(this.#i)return;let n=setTimeout(()=>this.#e.delete(n)&&i(),Math.min(e,2**31-1));this.#e.add(n)}#u(e){let i=this.#o;this.#h(
e,()=>this.#o===i&&this.end(I("the gateway is silent")))}#b(e){let i=Date.now()+e;this.probe(),this.#h(e,()=>{Date.now()>
i+e+es?this.end(I("the device has slept")):this.#b(e)})}#y(e,i){let n=Math.abs(Date.now()-e)/2,s=this.#s.clockStep??1,r=Math.
round(l(i.clock_millis)+s/2-e-n),o=Math.ceil(n+s/2)+1,a=this.#d,c=a&&Math.abs(r-a.clockOffset)>o+a.clockError;l(i.clock_millis)&&
(!a||o<=a.clockError||c)&&(this.#d={clockOffset:r,clockError:o}),this.owner.pong(!!i.cluster_available,this.#d)}#g({expires_in_millis:e}){
let{token:i}=this.options;if(e===void 0||!i)return;let n=l(e)/2,s=o=>this.#g(o?.welcome??{expires_in_millis:String(n)}),
r=async()=>this.#p({renew:await i()},s);this.#h(Math.max(n,100),()=>r().catch(()=>s()))}};var bo=1e3,ss=3e4,Vt=class{constructor(e,i){this.options=e;this.subscriber=i;let{signal:n}=this.#o;globalThis.addEventListener?.(
"online",()=>this.#d(!0),{signal:n}),globalThis.addEventListener?.("offline",()=>this.#d(!1),{signal:n}),globalThis.document?.
addEventListener("visibilitychange",()=>document.hidden||this.#c(),{signal:n}),this.#f()}options;subscriber;status={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#n=0;#s;#i=!0;#r=!1;#o=new AbortController;setOnline(e){
this.#i=e,this.#a(e?"connecting":"offline")}fail(e){this.#o.abort(),this.#a("failed",e)}watch(e){this.#s=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw I();return this.#e.call(e)}#d(e){this.#i&&
this.status.phase!=="stopped"&&this.#a(e?"connecting":"offline")}#c(){this.status.phase==="online"?this.#e.probe():this.
status.phase==="connecting"&&!this.#e&&this.#a("connecting")}#a(e,i){this.status.phase!=="failed"&&(this.#e?.end(I()),clearTimeout(
this.#t),this.#n=0,this.#l(e,i),e==="connecting"&&this.#f())}#l(e,i){this.#m({phase:e,error:i&&{reason:i.reason,message:i.
message}})}#m(e){this.status={...this.status,...e},this.subscriber.statusChanged()}#f(){let e=Date.now(),i=async()=>{try{
return await this.options.token()}catch(s){throw s instanceof me&&queueMicrotask(()=>n.end(s)),s}},n=new Wt({...this.options,
token:this.options.token&&i},{welcomed:()=>{this.#m({phase:"online",error:void 0,clusterAvailable:!0}),this.subscriber.connected(
n),this.#s&&n.watch(this.#s)},frame:s=>this.subscriber.frame(s),pong:(s,r)=>this.#m({clusterAvailable:s,...r}),ended:s=>{
this.#e=void 0,this.status.phase==="online"?this.subscriber.disconnected():this.#r||=n.dialled&&!(s instanceof Ue),Date.
now()-e>ss&&(this.#n=0),this.#v(s)}});this.#e=n}#v(e){if(e instanceof me)return this.#l("stopped",e);let i=e instanceof Ue?
e.problem:void 0;if(i?.title==="REPLACED"&&this.#r)this.#r=!1;else if(!K(i)||i?.status===401&&!this.options.token)return this.#l(
"stopped",e);let n=Math.random()*Math.min(bo*2**this.#n++,ss);this.#l("connecting",e),this.#t=setTimeout(()=>this.#f(),i?.
retry_after_millis??n)}};var zt="REVISION_CONFLICT";async function rs(t,e){let i={...e};return(await t.shown(t.timelines.get(i.timeline),i.target))?.
silent&&(i.attributes={[Ht]:"",...i.attributes}),t.config.overwritingEdits||(i.expectedRevision??=await Li(t,i)),i}var os=(t,e)=>t.
expectedRevision!==void 0&&t.timeline===e.timeline&&t.target===e.target;async function Li(t,e){let i=await t.shown(t.timelines.
get(e.timeline),e.target),n=t.outbox.filter(s=>s.state==="sent"&&os(s,e));return i&&Math.max(l(i.revision?.revision),...n.
map(s=>s.expectedRevision+1))}function as(t,e){for(let i of t.outbox)!os(e,i)||i.order<=e.order||i.state!=="queued"||i.expectedRevision===
e.expectedRevision&&(i.expectedRevision++,t.batch.puts.set(rt(i.order),JSON.stringify(i)))}var He="DIVERGED",vo=256,Hi=(t=[],e)=>t.filter(i=>i!==e),cs=(t,e)=>[...Hi(t,e),e].slice(-vo),Fi=(t,e)=>se(e?.sender)===t.
config.user,Bi=class{constructor(e,i,n,s){this.r=e;this.t=i;this.equal=n;this.first=s}r;t;equal;first;recalls=[];writes=[];#e=new Map;#t=new Map;async takeEntry(e){
let{r:i,t:n}=this,s=u(e.revises);this.#e.set(u(e),e),this.#t.has(s)||this.#t.set(s,l(e.revises.revision)-1),!(!e.revises.
redacted||!Fi(i,e)||s<this.first||C(n.intervals,s))&&this.recalls.push({...await Ui(i,n,s),reason:s>this.equal?He:""})}async takeMessage(e){
let{r:i,t:n,equal:s}=this,r=u(e),o=this.#e.get(u(e.revision));if(r<=s&&u(e.revision)<=s)return;if(e.revision?.redacted){
if(!Fi(i,e)&&!Fi(i,o))return;r<=s?this.recalls.push(await Ui(i,n,r)):this.#n(e);return}let{type:a,payload:c,attributes:d}=e,
v={timeline:n.id,type:a,payload:c,attributes:d,maybe:!0,restored:Jt(n)};if(r>s&&e.sender===i.reader)this.writes.push({...v,
kind:"append",id:e.message_id,clientTime:e.client_time});else if(r<=s&&o?.sender===i.reader){let g=i.config.overwritingEdits?
void 0:this.#t.get(r)??0;this.writes.push({...v,kind:"edit",id:o.message_id,target:r,expectedRevision:g})}}#n(e){this.writes=
this.writes.filter(i=>i.id!==e.message_id),e.sender!==this.r.reader&&(this.t.recalled=cs(this.t.recalled,e.message_id))}async adapt(e){
let{r:i,equal:n}=this,s=await i.get(this.t,e.target);if(!s||e.reason===He)return;if(e.target>n&&e.kind==="recall")return this.#n(
s),H(i,e);if(e.reason)return;let r=this.writes.find(a=>a.target===e.target||a.kind==="append"&&a.id===s.message_id),o=this.#t.
get(e.target);if(e.target>n&&r)Object.assign(r,{type:e.type,payload:e.payload,attributes:e.attributes}),H(i,e);else if(e.
target<=n&&o!==void 0){if(this.writes=this.writes.filter(a=>a!==r),e.expectedRevision===void 0)return;e.expectedRevision=
o+Math.max(0,e.expectedRevision-l(s.revision?.revision)),Ge(i,e)}}};async function $e(t,e,i,n){let s=new Bi(t,e,i,n),r=(await t.
read(e,b(Math.max(1,n)))).filter(o=>!o.source);for(let o of r)u(o)>i&&u(o.revises)>0&&await s.takeEntry(o);for(let o of r)
o.revises||await s.takeMessage(o);for(let o of t.outbox)o.timeline===e.id&&o.target>0&&o.state!=="sending"&&o.state!=="s\
ent"&&await s.adapt(o);return[...s.recalls,...s.writes]}async function Ui(t,e,i){return{kind:"recall",id:await it(`${t.reader}\
 ${t.account.history} ${i}
`),timeline:e.id,target:i,restored:!0}}function $i(t,e,i){for(let n of t.outbox)n.timeline!==e.id||n.state==="sending"||
n.reason===He||(n.state==="sent"?H(t,n):n.target>i&&oe(t,n,He))}function Oe(t,e,i,n=""){let s=t.outbox.filter(r=>r.timeline===
e.id&&Ke(r)&&i.length>0);for(let r of i){if(be(t,e.id,r.id))continue;let o=dt(t,r);o.maybe=!!r.maybe,r.restored&&(o.restored=
!0),r.reason||n?oe(t,o,r.reason||n):ge(t,o)}for(let r of s){let o=Gi(t);H(t,r),r.order=o,t.outbox.push(r),ge(t,r)}}async function ds(t,e,i){
e.recalled?.includes(i.message_id)&&(e.recalled=Hi(e.recalled,i.message_id),i.revision?.redacted||Oe(t,e,[await Ui(t,e,u(
i))]))}function ls(t,e){return!!t.restored&&t.kind==="recall"&&(e?.title==="REDACTED"||e?.title==="MESSAGE_NOT_FOUND")}function us(t,e,i){
t.floor=Math.min(t.floor,Math.max(1,i)),t.clearedTo&&t.clearedTo<=e+1?(t.cleared=t.clearedTo,t.floor=Math.max(t.floor,t.
clearedTo),t.hiddenAt===t.clearedTo&&(t.hiding=!0)):t.clearedTo=void 0,t.hiddenAsked=!1,t.hiding||(t.hiddenAt=void 0)}function ct(t,e,i){
!i&&!t.account.quit?.includes(e)||(t.account.quit=(i?cs:Hi)(t.account.quit,e),t.batch.puts.set(G,JSON.stringify(t.account)))}
async function ms(t){for(let e of t.account.quit??[])if(t.timelines.get(e)?.listed){if(t.account.missed)ct(t,e,!1);else if(t.
account.restored){let i=await it(`${t.reader} ${t.account.history}
`);be(t,e,i)||dt(t,{kind:"leave",id:i,timeline:e})}}t.account.restored&&(t.account.restored=void 0,t.batch.puts.set(G,JSON.
stringify(t.account)))}function fs(t){let e=t.timelines.get(t.inbox);return!t.account.restored||t.hasWholeInbox()&&(e.doubt===
w.NoDoubt||e.refused)}var yo=8,wo=131072;function be(t,e,i){return t.outbox.find(n=>n.timeline===e&&n.id===i)}var Gi=t=>(t.outbox.at(-1)?.order??
0)+1;function dt(t,e){let{kind:i,id:n,timeline:s,target:r=0,type:o="",payload:a="",attributes:c,clientTime:d=""}=e,v={kind:i,
id:n,timeline:s,target:r,type:o,payload:a,attributes:{...c},clientTime:d,order:Gi(t),state:"queued",seqId:0,reason:"",attempts:0,
sinceMillis:t.now,maybe:!1};return e.expectedRevision!==void 0&&(v.expectedRevision=e.expectedRevision),t.outbox.push(v),
Ae(t,v,"queued"),v}function Ge(t,e){t.batch.puts.set(rt(e.order),JSON.stringify(e))}function Ae(t,e,i){e.state=i,i==="se\
nt"&&as(t,e),Ge(t,e),t.emit({kind:"outbox",timeline:e.timeline,operation:{...e}})}var ge=(t,e)=>Ae(t,e,e.maybe?"unknown":
"queued");function oe(t,e,i){e.reason=i,Ae(t,e,e.maybe?"unknown":"rejected")}function H(t,e){t.outbox=t.outbox.filter(i=>i!==
e),t.deleteKey(rt(e.order)),t.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}async function hs(t,e,i){let n=be(
t,e.id,i.message_id);n&&n.state!=="sent"&&(n.maybe||n.state==="sending")&&i.sender===t.reader&&await ko(n,i)&&(n.seqId=u(
i),n.reason="",delete n.detail,We(n)&&Wi(e),Ae(t,n,"sent")),Ve(t,e)}async function ko(t,e){if(t.target!==u(e.revises))return!1;
let i=pe({sender:e.sender,client_time:t.clientTime},t);return t.kind!=="append"||await fe(e)===await fe(i)}function Ve(t,e){
for(let i of t.outbox)i.timeline===e.id&&i.state==="sent"&&i.seqId<=e.complete&&H(t,i)}function ps(t){for(let e of t.outbox)
e.state==="sent"&&(e.seqId=0,e.maybe=!0,ge(t,e))}function Ki(t){t.link=void 0;for(let e of t.timelines.values())e.writing=
0;for(let e of t.outbox)e.state==="sending"&&(e.maybe=!0,ge(t,e))}var Ke=t=>!t.reason&&(t.state==="queued"||t.state==="u\
nknown");function gs(t){let{maxAttempts:e=0,maxAgeMillis:i=0}=t.config;for(let n of t.outbox.filter(Ke)){let s=n.sinceMillis+
i;e>0&&n.attempts>=e||i>0&&t.now>=s?oe(t,n,"GAVE_UP"):i>0&&t.wakeAt(s)}}function bs(t){let e=t.link.outboxPausedUntil;if(e!==
void 0&&t.now<e)return t.wakeAt(e);let i=t.outbox.filter(s=>s.state==="sending"),n=new Set(i.map(s=>s.timeline));for(let s of t.
outbox){let r=t.timelines.get(s.timeline),o=r.doubt!==w.NoDoubt&&!r.refused&&!r.left;if(!Ke(s)||o||n.has(r.id))continue;
if(s.kind==="leave"&&!t.gateway.modern){oe(t,s,"UNSUPPORTED");continue}if(Qt(s)){r.left||r.refused||!t.gateway.modern?oe(
t,s,lt):n.add(r.id);continue}let a=i.reduce((c,d)=>c+et(d.payload),et(s.payload));if(i.length>=yo||i.length>0&&a>wo)return;
i.push(s),n.add(r.id),s.attempts++,Ae(t,s,"sending"),xo(t,r,s)}}function xo(t,e,i){We(i)&&e.writing++,A(t,"outbox",So(t,
i),n=>{let s=t.timelines.get(e.id)!==e;We(i)&&!s&&(e.writing--,t.pending.add(e),n.problem||vs(t,e,n.append)),To(t,i,n)})}
function So(t,e){if(e.kind==="leave")return{set_participants:{timeline:e.timeline,remove:[t.config.user]}};let i={timeline:e.
timeline,message_id:e.id,sender:t.reader},n={type:e.type,payload:e.payload,attributes:e.attributes};if(e.kind==="append")
return{append:{...i,...n,client_time:e.clientTime||void 0,fan_out:{recipients:!0}}};let s=e.kind==="edit"?{content:n}:{redact:!0},
r=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{...i,seq_id:String(e.target),
...s,...r}}}function To(t,e,{append:i,revise:n,set_participants:s,problem:r}){if(e.state!=="sending")return;let o=u(i??n);
if(s)ct(t,e.timeline,!0),Ae(t,e,"sent"),H(t,e);else if(ls(e,r))H(t,e);else if(o>0){let a=t.change(e.timeline);e.seqId=o,
a.announced=Math.max(a.announced,o),Ae(t,e,"sent"),Ve(t,a)}else K(r)?(e.maybe||=r?.retry_after_millis===void 0||r.title===
"OUTCOME_UNKNOWN",Zn(t,r),ge(t,e)):(e.maybe&&=r?.title!=="MESSAGE_ID_CONFLICT"&&r?.title!==zt,r?.detail&&(e.detail=r.detail),
oe(t,e,r?.title??""))}var lt="PARTICIPANTS_CHANGED",Mo=400,We=t=>t.kind==="append"||t.kind==="edit",Qt=t=>!!t.restored&&We(t)&&Ke(t),Jt=t=>!!(t.
role||t.left||t.audience?.exists);function Wi(t){t.audience?.outdated||(t.audience={...t.audience,outdated:!0})}function vs(t,e,i){
let n=e.audience??{},s=i?.inboxes?l(i.recipients_version):0;if(s>0&&s!==n.version){t.change(e.id).audience={exists:!0,version:s,
outdated:!0};return}let r=s===0||!n.hash;r!==!!n.outdated&&(t.change(e.id).audience={...n,outdated:r})}function ys(t,e){
return t.gateway.modern?Jt(e)&&e.audience?.outdated&&!e.audience.tooMany&&e.writing===0?!0:t.outbox.some(i=>i.timeline===
e.id&&Qt(i)):!1}function ws(t,e){let{turn:i}=e,n={timeline:e.id,page_size:Mo};A(t,"audience",{list_participants:n},async({
list_participants:s,problem:r})=>{!s&&K(r)?(t.link.greeted=!1,j(t,r)):e.turn===i&&e.doubt!==w.Restored&&await Po(t,t.change(
e.id),s)})}async function Po(t,e,i){let n=await Oo(i),s=t.outbox.filter(o=>o.timeline===e.id&&Qt(o)),r=e.audience?.hash?
e.audience.hash===n:!s.some(o=>o.maybe);for(let o of s)delete o.restored,r?Ge(t,o):oe(t,o,lt);e.audience={...e.audience,
hash:n,tooMany:!n,outdated:e.writing>0},l(i?.conversation?.count)>0&&!i?.conversation?.fan_out&&(e.audience.version=0)}async function Oo(t){
if(!t||t.next_page_token)return"";let e=(t.participants??[]).map(i=>`${i.user} ${l(i.first_seq_id)} ${q(i.joined_at)}
`);return it(e.join("")||String(l(t.recipients_version)))}function ks(t){for(let e of t.outbox){let i=t.timelines.get(e.
timeline);!We(e)||e.reason||!Jt(i)||((e.maybe||e.state==="sending")&&Wi(i),e.restored=!0,Ge(t,e))}for(let e of t.timelines.
values())e.audience&&={exists:!!e.audience.exists,hash:!e.audience.outdated&&e.audience.hash||""}}var Ao=256,Vi=t=>t.config.user+"#tidemark.hidden";function xs(t,e){e>t.read||(t.read=e-1,t.readAcked=Math.min(t.readAcked,
t.read),t.rewound=!0,t.uncounted=!0)}async function zi(t,e,i){let n=Math.max(e.complete,u(e.newest))+1;n>e.floor&&(e.cleared=
n,e.clearedTo=n,await _(t,e,n)),i&&(e.hiddenAt=e.floor,e.hiding=!0)}var Ji=t=>!t.unackable&&(t.read>t.readAcked||!!t.rewound||
!!t.cleared);function Ss(t,e){if(!e&&t.announced>=t.floor)return!1;let i=!t.newest&&t.unread===0&&(t.floor>1||t.complete===
0);return t.listed&&!t.hiddenAsked&&(t.hiddenAt??0)<t.floor&&i}function Ts(t,e){let i={reader:Vi(t),timelines:e.map(n=>n.
id)};A(t,"count",{list_cursors:i},({list_cursors:n,problem:s})=>{if(!n&&K(s))return j(t,s);for(let r of e)r.hiddenAsked=
!0;for(let r of n?.cursors??[])Ms(t,r)})}function Ms(t,{timeline:e="",floor_seq_id:i}){let n=t.timelines.get(e);n&&l(i)>
(n.hiddenAt??0)&&(t.change(e).hiddenAt=l(i))}async function Qi(t,e){let i=e.receipt;if(i.reader===Vi(t))return Ms(t,i);if(i.
reader===t.config.user){let n=t.change(i.timeline);n&&l(i.read_seq_id)<n.readAcked&&(n.stale=!0,n.overtaken=!0),n?await Yi(
t,n,l(i.read_seq_id),l(i.floor_seq_id)):t.link.listed=!1}t.emit({kind:"news",frame:e})}async function Yi(t,e,i,n){e.rewound||
(e.readAcked=Math.max(e.readAcked,i),i>e.read&&(e.read=i,e.uncounted=!0,e.overtaken=!0)),await _(t,e,n)}function Yt(t,e,i){
let n={"ack stored":t.reader,"ack read":t.config.user,hide:Vi(t)}[e],s=e==="ack read"&&!!i[0].rewound,r=i.filter(d=>e!==
"ack read"||!!d.rewound===s).slice(0,Ao),o=Le(r),a=r.map(d=>Eo(d,e)),c={reader:n,partial_success:!0,items:a,...s&&{rewind:s}};
A(t,e==="hide"?"ack read":e,{ack:c},d=>{if(!d.ack&&(e!=="hide"||K(d.problem)))return j(t,d.problem);let v=new Map(d.ack?.
failed?.map(g=>[g.timeline,g.error?.reason]));for(let[g,k]of r.entries())o(k.id)&&(t.change(k.id),v.has(k.id)?(k.unackable=
!0,v.get(k.id)!=="PERMISSION_DENIED"&&U(k)):k.unackable||Co(k,e,a[g],s))})}function Eo(t,e){if(e==="ack stored")return{timeline:t.
id,delivered_seq_id:String(t.complete)};if(e==="hide")return{timeline:t.id,floor_seq_id:String(t.hiddenAt)};let i={timeline:t.
id};return(t.rewound||t.read>t.readAcked)&&(i.read_seq_id=String(t.read)),!t.rewound&&t.cleared&&(i.floor_seq_id=String(
t.cleared)),i}function Co(t,e,i,n){let s=l(i.read_seq_id),r=l(i.floor_seq_id);e==="ack stored"?t.delivered=Math.max(t.delivered,
Math.min(l(i.delivered_seq_id),t.complete)):e==="hide"?r>=(t.hiddenAt??0)&&(t.hiding=void 0):(t.readAcked=Math.max(t.readAcked,
Math.min(s,t.read)),n&&s<=t.read&&(t.rewound=void 0,t.readAcked=s),r>=(t.cleared??0)&&(t.cleared=void 0))}var Ps=256,Xi=t=>t.intervals.length>0||!!t.newest;function ee(t,e){e>t.complete&&(t.unreached=Math.max(t.unreached??0,e))}
function Os(t,{missed_seq_id:e="",recalls:i}={}){/^\d{1,15}$/.test(e)&&ee(t,l(e)),i==="none"&&ee(t,t.complete+1)}async function As(t,e){
let i=(e.unreached??0)>e.complete;e.left&&i&&Xi(e)&&(e.dropped=!0,await _(t,e,Math.max(e.complete,u(e.newest))+1)),(e.left||
!i)&&(e.unreached=void 0)}async function Es(t,e,i){let{source:n,revises:s}=i,r=!1;for(let o=u(i)-1;!r&&o>=(e.intervals[0]?.
first??1/0);o-=Ps)for(let a of await t.read(e,b(Math.max(1,o-Ps+1),o)))if(a.source?.timeline===n?.timeline){if(r||=u(a.source)<=
u(s),u(a.revises)===u(s))t.put(e,pe(a,{}));else if(u(a.source)===u(s)&&!a.revision?.redacted){let c=pe(a,{});c.revision=
{revision:s?.revision,time:i.server_time,seq_id:n?.seq_id,redacted:!0,original_content_hash:await fe(a)},t.put(e,c),t.emit(
{kind:"revised",timeline:e.id,old:a,new:c})}}}var _s=64,Zi={with_previews:!0,max_bytes:262144};function Ds(t,e){u(e.newest)<e.floor&&(e.newest=void 0),e.newest!==e.saved?.
newest&&(e.newest?t.batch.puts.set(st(e.id),JSON.stringify(e.newest)):t.deleteKey(st(e.id)))}var Cs=(t,e)=>JSON.stringify(
t)===JSON.stringify(e);async function Rs(t,e,i){if(!i.preview)return;let n=i.preview.newest??void 0,s=Object.keys(i.preview.
attributes??{}).length>0?i.preview.attributes:void 0;Cs(e.attributes,s)||(e.attributes=s),e.unseen=e.overtaken||l(i.last_seq_id)<
e.complete,!e.unseen&&(e.previewed=l(i.last_seq_id),e.activityMillis=Math.max(e.activityMillis,q(n?.server_time)),Cs(e.newest,
n)||(e.newest=n),await Is(t,e,i))}function ut(t){t.newest=void 0,t.unseen=!0,t.stale=!0}var mt=t=>t.gateway.modern&&t.gateway.
previews>0;function en(t,e){t.gateway.modern||l(e.cursors?.[0]?.first_seq_id)===0||(t.gateway.modern=!0,t.link.listed=!1)}var qs=(t,e)=>!!t.config.maxBehind&&(t.isConversation(e.id)||e.id===t.inbox);function ft(t,e,i){return qs(t,e)&&!N(e)&&i-
e.complete>t.config.maxBehind}function Ns(t,e){return e.priority===M.Background||e.subscribed||e.probed||t.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||qs(t,e)}async function js(t,e){t.emit({kind:"skipped",timeline:e.id,from:e.complete+
1,to:e.announced}),e.id===t.inbox?Je(t,!0):(t.drop(e,b(1)),e.stale||=e.counted<e.announced,e.previewed<e.announced&&ut(e)),
e.turn++,e.wanted=[],ze(t,e),await tn(t,e,e.announced)}async function tn(t,e,i){i>e.complete&&(e.complete=i,e.delivered=
i,e.consumed=i,e.announced=Math.max(e.announced,i),e.counted=Math.max(e.counted,i),e.digest="",Ve(t,e)),await ae(t,e)}function Ls(t,e,i){return at(i)&&!i.revision?.redacted&&!i.source?.gone&&u(i)>e.read&&se(i.sender)!==t.config.user}function Fs(t,e,i){
let n=u(i);if(!(n<=e.counted||t.isFeed(e.id))){if(n!==e.counted+1||i.revises?.redacted){e.uncounted=!0;return}Ls(t,e,i)&&
e.unread++,e.counted=n}}async function nn(t,e,i){let n=b(Math.max(e.read+1,e.floor),i);if(Lt(e.intervals,n))return(await t.
read(e,n)).filter(s=>Ls(t,e,s)).length}async function Bs(t,e){if(!e.uncounted||t.isFeed(e.id))return;let i=Math.max(e.complete,
e.counted),n=await nn(t,e,i);n===void 0?e.stale=!0:(e.unread=n,e.counted=i),e.uncounted=!1}async function Us(t,e,i,n,s){let r=q((await t.get(e,n))?.server_time)||+s;for(let o of t.timelines.values()){let a=o.left&&
o.leftAt||1/0;o.doubt!==w.Restored||t.isFeed(o.id)||a<=i||(t.change(o.id).leftAt=void 0,r&&a>n&&(o.lostAfterMillis=Math.
min(r,o.lostAfterMillis??r)))}t.link.listed=!1}var Hs=t=>t.left&&t.doubt===w.Restored&&!t.leftAt;async function ht(t,e,i){
if(!e.lostAfterMillis)return;let n=(await t.read(e,b(1,i-1))).find(r=>q(r.server_time)>e.lostAfterMillis);if(!n)return;e.
lostAfterMillis=void 0;let s=await $e(t,e,u(n)-1,1);Oe(t,e,s.filter(r=>r.kind!=="recall"),lt)}var Xt=400;async function $s(t,e,i,n=0){let s=l(i.last_seq_id);if(!e.left&&(e.probed=!0,s<n&&U(e),t.account.missed&&Xi(e)&&
!t.isFeed(e.id)&&ee(e,s),e.joinedMillis&&t.hasWholeInbox()&&await pt(t,e,Vs(e,i)),!N(e))){if(t.isFeed(e.id)){await _(t,e,
l(i.first_seq_id)),ft(t,e,s)&&(e.announced=Math.max(e.announced,s));return}e.announced=Math.max(e.announced,s),(e.activityMillis===
0||ft(t,e,s))&&(e.activityMillis=q(i.last_server_time)),await Rs(t,e,i),e.left||await _o(t,e,i)}}async function _o(t,e,i){
let n=l(i.last_seq_id),s=l(i.read_seq_id),r=Math.max(l(i.first_seq_id),l(i.floor_seq_id));!e.overtaken&&e.readAcked>=e.read&&
s<e.read&&(e.read=e.readAcked=s),!e.overtaken&&e.role&&!e.cleared&&r>0&&(e.floor=Math.min(e.floor,r));let o=s<e.read||!!e.
rewound||!!e.cleared;if(e.stale=e.overtaken||n<e.complete||o&&!e.unackable,await Yi(t,e,s,r),e.stale)return;let a=await nn(
t,e,n);a!==void 0&&a!==l(i.unread)&&!e.unackable&&U(e),e.unread=l(i.unread),e.counted=n,e.uncounted=!1}function Gs(t){for(let e of t)
e.overtaken=!1;return new Map(t.map(e=>[e.id,e.announced]))}function Ks(t){let e=t.link;e.pageToken||(e.listed=!0,e.unlisted=
Gs([...t.timelines.values()]));let i=mt(t)&&Zi,n={reader:t.config.user,page_size:Xt,page_token:e.pageToken,...i};e.pageToken=
"",A(t,"count",{list_cursors:n},async({list_cursors:s,problem:r})=>{if(!s)return e.listed=!1,Ws(t,n,r);bt(t,s.history),en(
t,s);for(let o of s.cursors??[])await Do(t,o);e.pageToken=s.next_page_token??"",e.pageToken||await Ro(t)})}async function Do(t,e){
let i=e.timeline??"",n=t.link.unlisted.get(i);t.link.unlisted.delete(i);let s=t.change(i);if(!(!s&&n!==void 0)){if(s??=await t.
create(i,l(e.last_seq_id)),s.left){if(s.overtaken)return;gt(t,s),s.overtaken=!1}s.listed=!0,await $s(t,s,e,n)}}async function Ro(t){
for(let e of t.link.unlisted.keys()){let i=t.change(e);i&&((Hs(i)||t.account.missed&&(i.left||i.role||t.isConversation(e)))&&
ee(i,i.complete+1),!(i.left||t.isFeed(e))&&(i.stale=!0,!(i.role&&i.overtaken)&&(i.listed=!1,(i.role||(t.account.missed||
i.doubt===w.Restored)&&t.isConversation(e)&&i.announced>0)&&(i.unaccounted=!0,i.unseen=!0,i.refused=!1))))}t.link.listed&&
(await ms(t),Je(t,!1))}function Ws(t,e,i){if(!e.with_previews||i?.title!=="INVALID_ARGUMENT")return j(t,i);t.gateway.previews=
Math.floor(((e.timelines?.length??0)+2)/4)}function sn(t,e){let i=t.link,n=e.slice(0,Xt),s=i.greeted&&mt(t),r=s&&n[0].unseen;
s&&(n=n.filter(d=>d.unseen===r)),r&&(n=n.slice(0,t.gateway.previews));let o=Gs(n),a=Le(n),c={reader:t.config.user,timelines:[
...o.keys()],...r&&Zi};A(t,"count",{list_cursors:c},async({list_cursors:d,problem:v})=>{if(!d)return Ws(t,c,v);bt(t,d.history),
en(t,d),i.greeted=!0;for(let g of d.cursors??[])a(g.timeline)&&await $s(t,t.change(g.timeline),g,o.get(g.timeline));for(let{
timeline:g}of d.failed??[])a(g)&&await Io(t,t.change(g),o.get(g))})}async function Io(t,e,i){e.probed=!0,await pt(t,e,0),
i>0||e.unaccounted?U(e):e.stale=!1}var qo={quiet:100,age:1e3},No={quiet:500,age:5e3},jo=256,Lo=64,Fo=1e3,Bo=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SY\
NC_PRIORITY_HIGH"];function rn(t){return t.wanted.length>0&&(t.wanted=t.intervals.reduce(he,t.wanted)),t.wanted}function Uo(t){
let e=rn(t),i=t.complete+1;for(let[n,{derived:s}]of[...t.parked].sort(([r],[o])=>r-o))s||(e=B(e,b(i,n-1)),i=n+1);return B(
e,b(i,t.announced)).slice(0,Lo)}function Ho(t){let{quiet:e,age:i}=t.priority===M.OnScreen?qo:No;return t.wanted.length>0?
Z:Math.min(t.lastPush+e,t.holeSince+i)}function zs(t,e){let i=e.reduce((o,a)=>Math.min(o,Ho(a)),1/0);if(t.now<i)return t.
wakeAt(i);let n=e.slice(0,jo),s=n.map(o=>{let a=Uo(o);return o.revised=void 0,{timeline:o.id,after_seq_id:String(a[0].first-
1),priority:Bo[o.priority],only:a.map(c=>({first:String(c.first),last:String(c.last)}))}});t.stats.pulls++;let r=Le(n);A(
t,"pull",{sync:{reader:t.config.user,limit:Fo,have:s}},({sync:o,problem:a})=>{if(o)return $o(t,n,r,o);let c=n.find(({id:d})=>d===
a?.metadata?.timeline);if(!c)return j(t,a);r(c.id)&&(c.refused=Be(t,t.change(c.id),a))})}async function $o(t,e,i,n){bt(t,
n.history);let s=new Map(n.timelines?.map(r=>[r.timeline?.timeline,r]));for(let r of e){if(!i(r.id))continue;let o=s.get(
r.id),a=t.change(r.id).floor;if(N(r))continue;await _(t,r,Math.max(l(o?.timeline?.first_seq_id),l(o?.cursor?.floor_seq_id)));
let c=o?.messages??[];await Js(t,r,c,o?.previous_digest);for(let d of c)await Zt(t,r,{message:d});c.length===0&&r.floor===
a&&!(o??n).has_more&&U(r)}}var Go=900;async function Ko(t,e){let i=new Map([[e.complete+1,await tt(e.id)]]);e.complete>0&&e.digest&&i.set(e.complete,
e.digest);let n=e.intervals[0]?.first??1/0;for(let o=0,a=e.complete+1;a>n;o=Math.max(1,2*o)){a=Math.max(e.complete-o,n);
let c=await t.get(e,a);c&&i.set(a,c.digest)}let s=e.between?await t.read(e,e.between):[],r=Math.floor(s.length/Go)+1;for(let[
o,a]of s.entries())(o%r===0||o===s.length-1)&&i.set(u(a),a.digest);return[...i].sort(([o],[a])=>o-a).map(([o,a])=>({seq_id:String(
o),digest:a}))}function on(t,e){let i=l(e.differs_at_seq_id);return i>0&&i<=t.complete||l(e.timeline?.last_seq_id)<t.complete}
function Wo(t,e){let i=l(e.equal_to_seq_id),n=Math.max(1,l(e.timeline?.first_seq_id)),s={first:Math.max(i,n),last:l(e.differs_at_seq_id)},
r=s.first!==t.between?.first||s.last!==t.between.last,o=nt(t.intervals,{first:Math.max(i+1,n),last:s.last-1});return t.between=
on(t,e)&&r&&o.length>0?s:void 0,!!t.between}async function Qs(t,e){let i=await Ko(t,e),{announced:n,complete:s,turn:r}=e;
A(t,"verify",{verify:{timeline:e.id,points:i}},async({verify:o,problem:a})=>{if(e.turn!==r||t.change(e.id).complete!==s||
a?.title==="PERMISSION_DENIED"&&await cn(t,e))return;let c=a?.title==="TIMELINE_NOT_FOUND";!o&&!c&&a?.title!=="MESSAGE_N\
OT_FOUND"?e.refused=Be(t,e,a):(!o||!Wo(e,o))&&await Vo(t,e,o,c,n)})}async function Vo(t,e,i,n,s){if(e.id===t.inbox&&e.doubt===
w.Restored){let r=i?on(e,i):n,o=l(i?.timeline?.first_seq_id),a=l(i?.equal_to_seq_id),c=Math.max(a,o>=e.floor?o-1:0);await Us(
t,e,a,r?c:e.complete,r)}n?await Jo(t,e,s):i?await zo(t,e,i,s):await _(t,e,e.complete+2),e.doubt=w.NoDoubt,e.lostAfterMillis=
void 0,await ae(t,e)}async function zo(t,e,i,n){if(e.fromNow)return;let s=l(i.timeline?.first_seq_id),r=l(i.timeline?.last_seq_id),
o=l(i.equal_to_seq_id);if(o===0&&await ht(t,e,s),e.lostAfterMillis=void 0,on(e,i)){let a=C(e.intervals,e.complete),c=Math.
min(Math.max(o,a?a.first-1:e.complete),r);t.stats.differences++,t.emit({kind:"diverged",timeline:e.id,from:e.complete,to:c});
let d=await $e(t,e,o,s);await Zs(t,e,o,c),$i(t,e,o),Oe(t,e,d)}else e.doubt===w.Restored&&Oe(t,e,await $e(t,e,e.complete,
s));e.complete>0&&!C(e.intervals,e.complete)&&(e.digest=""),e.doubt===w.Restored&&(ce(t,e),await Xs(t,e,e.complete),ut(e),
us(e,o,s),e.read=Math.min(e.read,e.complete),e.readAcked=e.delivered=0,Ys(t,e)),e.announced===n&&(ce(t,e),e.announced=e.
complete),e.announced=Math.max(e.announced,r),await _(t,e,s)}function Ys(t,e){e.counted=e.complete,e.uncounted=!0,e.stale=
e.id!==t.inbox,e.subscribed=e.unackable=!1}async function Jo(t,e,i){e.complete===0&&e.role&&t.emit({kind:"deleted",timeline:e.
id,from:0}),await an(t,e,i),e.role&&await vt(t,e)}async function an(t,e,i){e.complete>0&&t.emit({kind:"deleted",timeline:e.
id,from:e.complete}),e.left&&await ht(t,e,e.complete+1);let n=e.announced;for(let r of["rewound","hiding","hiddenAt","jo\
inedMillis","attributes"])e[r]=void 0;e.clearedTo=void 0;let s=e.doubt===w.Restored&&!e.left?await $e(t,e,0,1):[];await Zs(
t,e,0,0),$i(t,e,0),Oe(t,e,s.filter(r=>r.kind==="append"),"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,n!==i&&(e.announced=
n)}async function Xs(t,e,i){if(e.id!==t.inbox)for(let n of await t.read(e,b(1))){if(n.source||u(n.revision)<=i)continue;
let s=b(u(n),u(n));t.drop(e,s),e.wanted=B(e.wanted,s)}}async function Zs(t,e,i,n){t.drop(e,b(i+1)),await Xs(t,e,i),ut(e),
(e.cleared??0)>n+1&&(e.cleared=void 0),(e.hiddenAt??0)>n+1&&(e.hiddenAt=void 0,e.hiding=void 0),ce(t,e),e.complete=e.announced=
n,e.digest=n===0?await tt(e.id):(await t.get(e,n))?.digest??"";for(let s of["read","readAcked","delivered","consumed"])e[s]=
Math.min(e[s],n);e.floor=Math.min(e.floor,n+1),e.wanted=he(e.wanted,b(n+1)),Ys(t,e)}var Qo=200,Yo=256;function Xo(t){let e=new Map;for(let i of[...t.pending].sort((n,s)=>s.priority-n.priority||Se(n.id,s.id))){
let n=!1,s=(d,v)=>{!v||i.refused||i.left||(n=!0,e.has(d)||e.set(d,[]),e.get(d).push(i))},r=i.doubt===w.NoDoubt;s("verify",
!r);let o=Ns(t,i);s("subscribe",r&&i.priority>M.Background&&!i.subscribed&&!i.unfollowable&&!o),s("unsubscribe",i.priority===
M.Background&&i.subscribed);let a=r&&(o||i.stale&&!Ji(i)||!!i.joinedMillis);n||=a,s("count",a&&(!i.joinedMillis||t.hasWholeInbox())),
s("pull",!N(i)&&(i.announced>i.complete||rn(i).length>0));let c=i.id!==Pe||!!t.config.withoutPushes;s("ack stored",c&&!N(
i)&&!i.unackable&&i.complete>i.delivered),s("ack read",r&&Ji(i)),s("hide",r&&!i.unackable&&!!i.hiding&&!i.cleared),s("as\
k hidden",!N(i)&&!i.stale&&Ss(i,mt(t))),s("audience",r&&ys(t,i)),n||t.pending.delete(i)}return e}async function er(t){let e=t.
link;if(t.now<e.pausedUntil)return t.wakeAt(e.pausedUntil);if(!e.greeted){e.busy.has("count")||sn(t,[t.timelines.get(t.inbox)]);
return}let i=Xo(t),n=(s,r,o=s)=>i.has(o)&&!e.busy.has(s)&&r(t,i.get(o));n("subscribe",Zo),e.busy.has("unsubscribe")||ea(
t,i.get("unsubscribe")?.[0]),n("count",sn),await n("verify",(s,r)=>Qs(s,r.find(o=>o.id===s.inbox)??r[0])),n("pull",zs),bs(
t),n("audience",(s,[r])=>ws(s,r)),n("ack read",(s,r)=>Yt(s,"ack read",r)),n("ack read",(s,r)=>Yt(s,"hide",r),"hide"),n("\
count",(s,r)=>Ts(s,r.slice(0,Xt)),"ask hidden"),n("ack stored",(s,r)=>ta(s)&&Yt(s,"ack stored",r)),e.live&&!e.busy.has("\
count")&&(!e.listed||e.pageToken)&&fs(t)&&Ks(t)}function Zo(t,e){let i=e.slice(0,Yo),n=i.map(s=>{s.subscribed=!0;let r=s.
fromNow?0:s.complete;return{timeline:s.id,after_seq_id:String(r),newest:s.fromNow,digest:r?s.digest:""}});A(t,"subscribe",
{subscribe:{timelines:n}},s=>{if(!s.done){j(t,s.problem);for(let r of i)r.subscribed=!1,t.change(r.id)}})}function ze(t,e){
e.subscribed&&t.link&&t.gateway.unfollowed.push(e.id),e.subscribed=!1}function ea(t,e){let i=t.gateway;i.unfollowed=i.unfollowed.
filter(n=>!t.timelines.get(n)?.subscribed),i.unfollowed.length===0&&e&&ze(t,e),i.unfollowed.length>0&&A(t,"unsubscribe",
{unsubscribe:i.unfollowed.shift()},()=>{})}function ta(t){let e=t.link;return e.ackAt??=t.now+Qo,t.now<e.ackAt?(t.wakeAt(
e.ackAt),!1):(e.ackAt=void 0,!0)}function P(t,e,i){if(!t)throw new S("INVALID_ARGUMENT",`${e} ${i}`)}function dn(t,e,i){P(typeof e=="string"&&!/\p{Cs}/u.
test(e),t,"must be valid Unicode"),P(W(e).length<=i,t,`must have at most ${i} bytes`)}function yt(t,e,i){P(/^\P{Cc}+$/u.
test(e),t,"must not be empty, or contain control characters"),dn(t,e,i)}var ln=t=>yt("timeline",t,320),tr=t=>/^[^\p{Cc}\p{Cs}]+$/u.
test(t)&&W(t).length<=320;function z(t,e){P(Number.isSafeInteger(e)&&e>=0,t,"must be a whole number, and not negative")}
function ir({user:t,device:e,maxBehind:i=0}){yt("user",t,255),P(!/#|^_|^role:/.test(t),"user",'must not contain "#", or \
begin with "_" or "role:"'),yt("device",e,64),yt("user#device",`${t}#${e}`,255),z("maxBehind",i)}function nr(t){let{kind:e,
id:i,timeline:n,target:s=0,type:r,payload:o,attributes:a,clientTime:c,expectedRevision:d}=t;ln(n),yt("message_id",i,255),
dn("type",r??"",255),P(et(o??"")<=262144,"payload","must have at most 256 KiB");let v=Object.entries(a??{}).flat();for(let X of[
...v,v.join("")])dn("attributes",X,4096);P(a?.[""]===void 0,"attributes","must not have an empty key"),P(!c||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.
test(c)&&!isNaN(Date.parse(c)),"client_time","must be in RFC 3339"),z("target",s);let k=e==="edit"||e==="recall",Y=k?s>0:
(e==="append"||e==="leave")&&s===0;P(Y,"kind","must be append or leave without a target, or edit or recall with one"),d!==
void 0&&(P(k,"expectedRevision","goes with an edit or a recall only"),z("expectedRevision",d))}var ia=100;function ei(t,e){return e.type==="tidemark.participation"&&e.timeline===t.inbox&&!e.source&&!e.sender}async function sr(t,e){
let{timeline:i="",event:n}=e.attributes??{};if(!tr(i)||t.isFeed(i))return;let s=t.change(i);if(n==="joined"||n==="change\
d")n==="joined"&&ct(t,i,!1),await na(t,n,e,s);else if(n==="removed"){if(s?.left||t.emit({kind:"left",timeline:i}),!s)return;
await vt(t,s),s.leftAt=u(e),Os(s,e.attributes)}else if(n==="deleted"){if((!s||s.complete===0&&!s.left)&&t.emit({kind:"de\
leted",timeline:i,from:0}),!s)return;await an(t,s,s.announced),await vt(t,s)}}async function na(t,e,i,n){let{timeline:s="",
role:r,first_seq_id:o=""}=i.attributes??{},a=Math.max(1,/^\d{1,15}$/.test(o)?l(o):0);n||(n=await t.create(s,a-1),n.floor=
a,n.joinedMillis=q(i.server_time)),gt(t,n),n.role=r,n.listed=!0,n.returned=!1,t.emit({kind:e,timeline:s,role:n.role,to:a}),
await _(t,n,a)}async function pt(t,e,i){e.joinedMillis&&(e.joinedMillis=void 0,await tn(t,e,i))}function Vs(t,e){let i=l(
e.last_seq_id);return q(e.last_server_time)<t.joinedMillis?i:Math.max(0,i-ia)}function rr(t,e){ze(t,e),e.turn++,Object.assign(
e,ot),e.overtaken=!0}function gt(t,e){rr(t,e),e.left&&e.doubt===w.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),
e.dropped&&(e.floor=1),e.dropped=void 0,e.left=void 0,e.stale=!0,e.unseen=!0}async function vt(t,e){e.doubt===w.Suspected&&
(e.doubt=w.NoDoubt),e.joinedMillis=void 0,await ae(t,e),rr(t,e),e.left=!0,e.leftAt=void 0,e.listed=!1,e.role=void 0,e.rewound=
void 0,e.cleared=void 0,e.hiding=void 0,e.clearedTo=void 0,e.audience=void 0,(t.account.missed||e.doubt===w.Restored)&&ee(
e,e.complete+1)}function or(t,e){ce(t,e),e.announced=e.complete,e.wanted=[],e.unread=0,e.stale=!1;for(let i of t.outbox)
i.timeline===e.id&&i.state==="sent"&&H(t,i)}async function Is(t,e,i){let n=String(i.preview?.role??"").replace("PARTICIP\
ANT_ROLE_","").toLowerCase(),s=n&&n!=="unspecified"?n:void 0;if(s===e.role)return;if(!s)return void await cn(t,e);let r=e.
role?"changed":"joined";e.role=s,(t.account.missed||e.returned)&&t.emit({kind:r,timeline:e.id,role:s,to:l(i.first_seq_id)}),
e.returned=!1}async function cn(t,e){return e.unaccounted?(t.emit({kind:"left",timeline:e.id}),await vt(t,e),!0):!1}function Je(t,e){
e&&t.link&&(t.link.listed=!1),!!t.account.missed!==e&&(t.account.missed=e,t.batch.puts.set(G,JSON.stringify(t.account)))}
function ar(t,e,i){if(e.subscribed=!1,!e.left){if(e.role&&!e.resubscribed&&i.title==="PERMISSION_DENIED"){e.resubscribed=
!0;return}e.unfollowable=Be(t,e,i),t.link.live||=e.unfollowable&&e.id===t.inbox}}function cr(t,e){for(let i of t.outbox)
i.timeline===e.id&&(i.state==="sending"&&(i.state="unknown"),H(t,i));t.drop(e,b(1)),ce(t,e),ze(t,e),e.turn++,t.deleteKey(
Ft(e.id)),t.deleteKey(st(e.id)),t.timelines.delete(e.id),t.pending.delete(e)}var sa=1024;async function dr(t,e){let i=e.head??e.caught_up??e.trimmed;if(e.messages)for(let n of e.messages.messages??
[]){let s=un(t,n.timeline);s&&await Zt(t,s,{message:n})}else if(i){let n=un(t,i.timeline);n&&await(e.head?ra:e.caught_up?
oa:_)(t,n,u(i))}else if(e.ended){let n=un(t,e.ended.metadata?.timeline);n&&ar(t,n,e.ended)}else if(e.receipt)await Qi(t,
e);else if(e.receipts)for(let n of e.receipts.receipts??[])await Qi(t,{receipt:n});else(e.signal||e.presence)&&t.emit({kind:"\
news",frame:e})}function un(t,e){let i=t.change(e);return!i&&e!==Pe&&t.stats.strangers++,i}function ra(t,e,i){e.announced=
Math.max(e.announced,i),e.id===t.inbox&&(t.link.listed=!1)}async function oa(t,e,i){e.resubscribed=!1,e.fromNow&&(e.fromNow=
!1,e.complete=e.delivered=e.consumed=i,i>0&&(e.digest=""),await ae(t,e)),e.announced=Math.max(e.announced,i),e.id===t.inbox&&
(t.link.live=!0)}async function Zt(t,e,i){let n=u(i.message);if(n<=e.complete)return;if(e.announced=Math.max(e.announced,
n),n===e.complete+1&&!N(e))return await lr(t,e,i),ae(t,e);e.lastPush=t.now;let s=e.parked.get(n);(s?s.derived:t.parked<sa)&&
(e.parked.set(n,i),s||t.parked++)}async function ae(t,e){for(let i;!N(e)&&(i=e.parked.get(e.complete+1));)e.parked.delete(
e.complete+1),t.parked--,await lr(t,e,i);ce(t,e,e.complete)}function ce(t,e,i=1/0){for(let n of e.parked.keys())n<=i&&e.
parked.delete(n)&&t.parked--}async function lr(t,e,{message:i,derived:n}){if(!(e.digest&&await jt(e.digest,i))){if(n)return;
if(e.digest)return ur(t,e,u(i))}if(e.complete=u(i),e.digest=i.digest??"",t.put(e,i),Fs(t,e,i),await hs(t,e,i),t.refersToConversation(
i))return aa(t,i);if(ji(i))return mr(t,e,i);if(ei(t,i))return sr(t,i);i.revises?.redacted&&await Es(t,e,i),await ds(t,e,
i),i.silent||(e.activityMillis=Math.max(e.activityMillis,q(i.server_time))),t.emit({kind:"arrived",timeline:e.id,new:i})}
function ur(t,e,i){t.stats.differences++,t.emit({kind:"damaged",timeline:e.id,to:i}),U(e)}async function aa(t,{source:e={},
...i}){let n=t.change(e.timeline),s=!!i.revises?.redacted,r=Math.max(1,u(e))-1;if(e.gone){if(!n||u(e)<n.floor)return;ee(
n,u(e)),n.left||U(n);return}if(!n&&s)return;n??=await t.create(e.timeline,r),n.left&&!s&&gt(t,n),n.refused=!1,await pt(t,
n,r);let o={...i,timeline:n.id,seq_id:e.seq_id,digest:e.digest};if(await Zt(t,n,{message:o,derived:!0}),!s)return;let a=n.
doubt===w.Restored;if(a&&!n.left)return ee(n,n.complete+1);n.complete>=u(o)&&!a||(await t.shown(n,u(i.revises)))?.revision?.
redacted||await mr(t,n,o)}var ca=(t,e)=>t&&e?qe(t)===qe(e):!t&&!e;async function mr(t,e,i){let n=i.revises,s=await t.shown(
e,u(n)),r=C(e.intervals,u(n));!r&&t.link.busy.has("pull")&&(e.revised??=new Set).add(u(n));let o=n.redacted||!(n.superseded||
n.gone||n.compacted);if(!s||!o||l(s.revision?.revision)>l(n.revision))return;let a=l(s.revision?.revision)===l(n.revision);
if(a&&ca(s.revision?.time,i.server_time))return;let c=pe(s,i);if(c.revision={revision:n.revision,time:i.server_time,seq_id:i.
seq_id,redacted:!!n.redacted,original_content_hash:await fe(s)},!r)return void(e.newest=c);t.put(e,c),a||t.emit({kind:"r\
evised",timeline:e.id,old:s,new:c})}async function _(t,e,i){if(i<=e.floor)return;await ht(t,e,i),t.emit({kind:"trimmed",
timeline:e.id,from:e.floor,to:i});let n=b(1,i-1);t.drop(e,n),e.floor=i,e.wanted=he(e.wanted,n),e.uncounted=e.overtaken=!0,
e.complete<n.last&&(e.id===t.inbox&&!e.fromNow&&Je(t,!0),e.complete=n.last,e.announced=Math.max(e.announced,n.last),e.digest=
"",Ve(t,e),await ae(t,e))}async function Js(t,e,i,n){let s=[];for(let[r,o]of i.entries()){let a=u(o);if(r>0&&(n=u(i[r-1])===
a-1?i[r-1].digest:""),!(N(e)||!C(e.wanted,a)||C(e.intervals,a)||e.revised?.has(a))){if(!await da(t,e,o,n)){ur(t,e,a);break}
t.put(e,o),a===e.complete&&(e.digest=o.digest??""),s=B(s,b(a,a))}}for(let r of s)t.emit({kind:"loaded",timeline:e.id,from:r.
first,to:r.last})}async function da(t,e,i,n){let s=await t.get(e,u(i)-1),r=await t.get(e,u(i)+1);return s&&(n=s.digest),
(!n||await jt(n,i))&&(!r||jt(i.digest??"",r))}function bt(t,{cluster_id:e="",epoch:i=0}={}){let n=`${e}/${i}`;if(n!==t.account.
history){if(t.account.history){t.emit({kind:"history_changed"});for(let s of t.timelines.keys()){let r=t.change(s);r.doubt=
w.Restored,ce(t,r)}ks(t),ps(t),t.account.restored=!!t.account.quit?.length||void 0,t.account.restored&&(t.link.listed=!1)}
t.account.history=n,t.batch.puts.set(G,JSON.stringify(t.account))}}var ti="tidemark.salt",fr=16,la=/^[A-Za-z0-9_-]{22}$/,ua=4096,hr=t=>xe(t).replace(/\+/g,"-").replace(/\//g,"_").replace(
/=/g,"");async function pr(t,e){if(e.kind==="recall"||e.attributes?.[ti]!==void 0)return e;t.account.saltKey||(t.account.
saltKey=hr(Nt(fr)),t.batch.puts.set(G,JSON.stringify(t.account)));let i=await Ie(W(`${t.account.saltKey}
${e.timeline}
${e.id}`)),n={...e.attributes,[ti]:hr(i.subarray(0,fr))};return W(Object.entries(n).flat().join("")).length>ua?e:{...e,attributes:n}}
function J(t){if(!la.test(t.attributes?.[ti]??""))return t;let e={...t.attributes};return delete e[ti],{...t,attributes:e}}
function gr(t){return t.kind==="arrived"?{...t,new:J(t.new)}:t.kind==="revised"?{...t,old:J(t.old),new:J(t.new)}:"operat\
ion"in t?{...t,operation:J(t.operation)}:t}var mn=(t,e)=>!e.revises&&!ei(t,e);async function br(t,e,i,n){i=Math.min(i||e.complete,e.complete);let[s,r]=await ma(t,e,
i,Math.max(0,n)),o=i+1-s.length,a=r>0&&o>e.floor&&!e.left,c=s.length-(n-r),d=a?Math.max(e.floor,o-Math.max(r,c)):o,v={timeline:e.
saved,messages:s.filter(k=>mn(t,k)),pending:t.outbox.filter(k=>k.timeline===e.id).map(k=>({...k})),loading:a,older:d>e.floor&&
(!e.left||!!C(e.intervals,d-1))},g=b(d,o-1);return Lt(e.intervals.reduce(B,e.wanted),g)?[v]:[v,g]}async function ma(t,e,i,n){
let s=C(e.intervals,i)?.first??1/0,r=[],o=0;for(;o<n&&i>=s;){let a=Math.min(Math.max(n-o,r.length-o),i+1-s),c=await t.read(
e,b(i+1-a,i)),d=c.length;for(;d>0&&o<n;)at(c[--d])&&o++;r=c.slice(d).concat(r),i-=a}return[r,n-o]}var yr=re(""),wr=Object.keys(yr),vr=[...wr,...Xn],ii=class t{failed;#e;constructor(e){this.#e=e}static async open(e,i){ir(
i);let n=await Yn(e,`${i.user}#${i.device}`,i.migrations??[]),s=new $t(i,e,n),r=new Map((await Me(e,"p","q")).map(o=>[o.
timeline,o]));for(let o of await Me(e,"t","u")){if(wr.some(a=>typeof o[a]!=typeof yr[a]))throw je("a timeline lacks a fi\
eld");r.has(o.id)&&(o.newest=r.get(o.id)),s.timelines.set(o.id,Gt(o,o))}s.outbox=await Me(e,"o","p");for(let o of s.outbox){
if(!s.timelines.has(o.timeline))throw je("an operation lacks its timeline");o.state==="sending"&&Object.assign(o,{state:"\
unknown",maybe:!0})}return new t(s)}get inbox(){return this.#e.inbox}isFeed(e){return this.#e.isFeed(e)}isMessage(e){return mn(
this.#e,e)}stats(){return{...this.#e.stats}}timeline(e){return this.#e.timelines.get(e)?.saved}timelines(){return Array.
from(this.#e.timelines.values(),i=>i.saved).sort((i,n)=>n.activityMillis-i.activityMillis||Se(i.id,n.id))}outbox(){return this.#e.
outbox.map(e=>({...e}))}messages(e,i=b(1)){let n=this.#e.timelines.get(e);return this.#s(async()=>n?this.#e.read(n,i):[])}async window(e,i,n){
let s=this.#e.timelines.get(e)??Gt(re(e),re(e));return this.#s(()=>br(this.#e,s,i,n))}tick(e){return this.#i(e,()=>{})}connected(e){
return this.#i(e,async i=>{Ki(i),i.link=new Kt,i.gateway={modern:!1,previews:_s,unfollowed:[]},await fn(i,i.inbox,!0),i.
config.withoutPushes||(await fn(i,i.deviceInbox,!1),await fn(i,Pe,!0));for(let n of i.timelines.values())Object.assign(n,
ot),n.revised=void 0,i.pending.add(n)})}disconnected(e){return this.#i(e,Ki)}receive(e,...i){return this.#i(e,async n=>{
if(n.link)for(let s of i){let r=l(s.id),o=n.link.waiting.get(r);n.link.waiting.delete(r),await(r===0?dr(n,s):o?.(s))}})}async follow(e,i,n){
ln(i);let s=Object.values(M).includes(n)&&i!==this.inbox;return P(s,"priority","must be 0 to 2, and not be given for the\
 inbox"),this.#i(e,async r=>{let o=r.change(i)??await r.create(i,0);n===M.OnScreen&&o.priority!==n&&(o.stale=!0,o.unseen=
!0),o.probed&&=o.priority>M.Background,o.priority=n,o.refused=o.unfollowable=!1})}async load(e,i,{first:n,last:s}){return z(
"first",n),z("last",s),this.#t(e,i,r=>{r.wanted=B(r.wanted,b(Math.max(n,r.floor),Math.min(s,r.complete)))})}async markRead(e,i,n){
return z("seq",n),this.#t(e,i,s=>{Math.min(n,s.complete)<=s.read||(s.read=Math.min(n,s.complete),s.uncounted=!0)})}async markUnread(e,i,n){
return z("seq",n),P(n>0,"seq","must be the SeqId of the first message that is unread again"),this.#t(e,i,s=>xs(s,n))}clear(e,i){
return this.#n(e,i,n=>zi(this.#e,n,!1))}hide(e,i){return this.#n(e,i,n=>zi(this.#e,n,!0))}forget(e,i){return this.#n(e,i,
n=>cr(this.#e,n))}markConsumed(e,i,n,s){return this.#t(e,i,r=>{r.consumed===n&&(r.consumed=Math.min(s,r.complete))})}async submit(e,i,{
salted:n=!1}={}){if(nr(i),be(this.#e,i.timeline,i.id))throw new S("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(
i.id)} already`);return this.#i(e,async s=>{s.timelines.has(i.timeline)||await s.create(i.timeline,0);let r=i.kind==="ed\
it"?await rs(s,i):i;dt(s,n&&i.kind!=="leave"?await pr(s,r):r)})}retry(e,i,n){return this.#i(e,async s=>{let r=be(s,i,n);
!r?.reason||r.reason===He||(r.reason===zt&&(r.expectedRevision=await Li(s,r)),delete r.detail,delete r.restored,ge(s,Object.
assign(r,{reason:"",attempts:0,sinceMillis:e})))})}discard(e,i,n){return this.#i(e,s=>{let r=be(s,i,n);r&&r.state!=="sen\
ding"&&H(s,r)})}#t(e,i,n){return this.#i(e,s=>{let r=s.change(i);return r&&n(r)})}async#n(e,i,n){return P(!this.isFeed(i),
"timeline","must not be one that the device always follows"),this.#t(e,i,n)}async#s(e){if(this.failed)throw this.failed;
try{return await e()}catch(i){throw this.failed=L(i,"STORE")}}#i(e,i){let n=this.#e;return this.#s(async()=>{n.now=e,n.out=
{frames:[],events:[],changed:[]},n.batch={deletes:[],puts:new Map},await i(n);for(let s of[...n.touched].sort((r,o)=>Se(
r.id,o.id)))await fa(n,s);gs(n),n.link&&await er(n);for(let[s,r]of n.written)for(let[o,a]of r)n.batch.puts.set(Te(s,o),JSON.
stringify(a));return n.touched.clear(),n.written.clear(),n.batch.puts.size+n.batch.deletes.length>0&&await n.store.commit(
n.batch),n.out})}};async function fn(t,e,i){t.timelines.has(e)||((await t.create(e,0)).fromNow=i),t.timelines.get(e).priority===
M.Background&&(t.change(e).priority=M.Followed)}async function fa(t,e){if(t.out.changed.push(e.id),!t.timelines.has(e.id))
return;!e.left&&ft(t,e,e.announced)&&await js(t,e),await As(t,e),Ds(t,e),await Bs(t,e),e.left&&or(t,e),e.stale&&=!t.isFeed(
e.id),e.hidden=(e.hiddenAt??0)>=e.floor&&!e.newest&&e.unread===0||void 0;let i=e.saved?.unread??0;if(e.unread!==i&&t.emit(
{kind:"unread",timeline:e.id,from:i,to:e.unread}),e.announced<=e.complete?e.holeSince=Z:e.holeSince===Z&&(e.holeSince=e.
lastPush=t.now),vr.some(n=>e[n]!==e.saved?.[n])){let n=vr.filter(s=>e[s]!==void 0);e.saved=Object.fromEntries(n.map(s=>[
s,e[s]])),t.batch.puts.set(Ft(e.id),JSON.stringify({...e.saved,newest:void 0}))}t.pending.add(e)}var ha=256,pa=256,Qe=class t{constructor(e,i){this.options=e;this.#e=i,this.#t=new Vt(e,{connected:n=>this.#b((s,r)=>(this.#d=
n,s.connected(r))),frame:n=>this.#y(n),disconnected:()=>{this.#c=void 0,this.#b((n,s)=>n.disconnected(s))},statusChanged:()=>this.#k(
n=>n.of==="status")}),this.#b((n,s)=>n.tick(s))}options;#e;#t;#n=new Set;#s=new Map;#i=new Set;#r=Promise.resolve();#o;#d;#c;#a;#l=0;#m=0;static async open(e){
await Vn();let i=await ii.open(e.store,e).catch(n=>Promise.reject(L(n,"STORE")));return new t(e,i)}get clockOffset(){return this.#t.
status.clockOffset}#f={submit:e=>this.#u((i,n)=>i.submit(n,e,{salted:!0})),retry:(e,i)=>this.#u((n,s)=>n.retry(s,e,i)),discard:(e,i)=>this.#u(
(n,s)=>n.discard(s,e,i)),follow:(e,i)=>this.#u((n,s)=>n.follow(s,e,i)),load:(e,i)=>this.#u((n,s)=>n.load(s,e,i)),markRead:(e,i)=>this.#u(
(n,s)=>n.markRead(s,e,i)),markUnread:(e,i)=>this.#u((n,s)=>n.markUnread(s,e,i)),clear:e=>this.#u((i,n)=>i.clear(n,e)),hide:e=>this.#u(
(i,n)=>i.hide(n,e)),forget:e=>this.#u((i,n)=>i.forget(n,e)),watch:async(e,i)=>this.#t.watch({presence:e,receipts:i}),call:e=>this.#t.
call(e),setOnline:async e=>this.#t.setOnline(e),stats:async()=>this.#e.stats(),messages:(e,i)=>this.#h(()=>this.#e.messages(
e,i)).then(n=>n.filter(s=>this.#e.isMessage(s)).map(J)),logout:()=>this.close().then(()=>Ut(this.options.store))};run(e,...i){
return this.#f[e](...i)}observe(e,i){let n={query:e,observer:i,due:!1};return this.#n.add(n),this.#T(n),()=>{this.#n.delete(
n)}}consume(e,i){this.#s.set(e,i),this.#h(async()=>this.#e.timelines().forEach(n=>this.#w(n.id))).catch(wt)}close(){return this.#h(
async()=>this.#v(ke())).catch(wt)}#v(e){this.#o??=e,clearTimeout(this.#a),this.#t.fail(e)}#p(){return this.#m=Math.max(this.#m,
this.#l-Date.now()),this.#l=Date.now()+this.#m}#h(e){let i=this.#r.then(()=>this.#o?Promise.reject(this.#o):e());return this.#r=
i.catch(()=>this.#e.failed&&this.#v(this.#e.failed)),i}#u(e){return this.#h(async()=>this.#g(await e(this.#e,this.#p())))}#b(e){
this.#u(e).catch(wt)}#y(e){if(this.#c&&this.#c.length<ha)return void this.#c.push(e);let i=this.#c=[e];this.#b((n,s)=>(this.#c===
i&&(this.#c=void 0),n.receive(s,...i)))}#g({frames:e,events:i,changed:n,wake:s}){if(clearTimeout(this.#a),s!==void 0){let a=Math.
min(Math.max(0,s-this.#p()),2147483647);this.#a=setTimeout(()=>this.#b((c,d)=>c.tick(d)),a)}for(let a of e)this.#d.send(
a);let r=new Set(i.flatMap(a=>"operation"in a?[a.timeline]:[]));this.#k(a=>a.of==="window"?n.includes(a.timeline)||r.has(
a.timeline):a.of==="outbox"?r.size>0:a.of==="timelines"&&n.length>0);let{onEvent:o}=this.options;if(o)for(let a of i)queueMicrotask(
()=>o(gr(a)));for(let a of n)this.#w(a)}#k(e){for(let i of this.#n)e(i.query)&&this.#T(i)}#T(e){if(e.due)return;e.due=!0;
let i=n=>queueMicrotask(()=>this.#n.has(e)&&e.observer(n()));if(e.query.of==="status")return i(()=>(e.due=!1,this.#t.status));
this.#h(async()=>{e.due=!1;let n=this.#n.has(e)&&await this.#x(e.query);i(()=>n)}).catch(wt)}async#x(e){let i=this.#e;if(e.
of==="outbox")return i.outbox().map(J);if(e.of!=="window")return i.timelines().filter(c=>!c.hidden&&!i.isFeed(c.id)).map(
kr);let[n,s]=await i.window(e.timeline,e.last,e.count);s&&this.#g(await i.load(this.#p(),e.timeline,s));let{timeline:r,messages:o,
pending:a}=n;return{...n,timeline:kr(r),messages:o.map(J),pending:a.map(J)}}#w(e){for(let[i,n]of this.#s){let s=this.#e.
timeline(e);!s||!e.startsWith(i)||s.consumed>=s.complete||this.#i.has(e)||(this.#i.add(e),this.#S(e,n).catch(wt))}}async#S(e,i){
let[n,s,r]=await this.#h(async()=>{let o=this.#e.timeline(e)??re(e),a=Math.min(Math.max(o.consumed,o.floor-1)+pa,o.complete);
return[o.consumed,a,await this.#e.messages(e,b(o.consumed+1,a))]});for(let o of r)for(;!this.#o&&!await ga(i,o);)await new Promise(
a=>setTimeout(a,Fe));await this.#u((o,a)=>(this.#i.delete(e),o.markConsumed(a,e,n,s)))}};function kr(t){let e=t.newest&&
J(t.newest);return e===t.newest?t:{...t,newest:e}}function wt(){}async function ga(t,e){try{return await t(J(e)),!0}catch{
return!1}}var hn=(t,e)=>Object.prototype.toString.call(e)===`[object ${t}]`,si=t=>typeof t=="string",gn=t=>typeof t=="function",te=[
"a string",si],pn=["true or false",t=>typeof t=="boolean"],Ee=["a number, and not negative",t=>typeof t=="number"&&t>=0],
ni=["a function",gn],ba={type:te,payload:["a string or a Uint8Array",t=>si(t)||hn("Uint8Array",t)],attributes:["a plain \
object of strings",t=>hn("Object",t)&&Object.values(t).every(si)],silent:pn},xr={...ba,kind:te,timeline:te,id:te,target:Ee,
clientTime:te,expectedRevision:Ee},va={first:Ee,last:Ee},Sr={user:te,device:te,conversations:te,maxAttempts:Ee,maxAgeMillis:Ee,
maxBehind:Ee,migrations:["an array of functions",t=>Array.isArray(t)&&t.every(gn)],overwritingEdits:pn,withoutPushes:pn,
dial:ni,token:ni,appVersion:te,onEvent:ni};function kt(t,e,i,n=[]){P(hn("Object",e),t,"must be an object");let s=e,r=Object.
keys(i);for(let o of Object.keys(s))P(r.includes(o),o,`is no field of ${t}, which has ${r.join(", ")}`);for(let[o,[a,c]]of Object.
entries(i)){let d=s[o]===void 0||s[o]===null;P(d?!n.includes(o):c(s[o]),o,"must be "+a)}}var bn=t=>kt("the content",t,xr);
function Tr(t){kt("the submission",t,xr,["kind","timeline"])}var vn=t=>kt("the interval",t,va,["first","last"]);function Mr(t){
kt("the options",t,{...Sr,store:["a Store",i=>["scan","commit"].every(n=>gn(Object(i)[n]))]},["user","device","dial","st\
ore"])}function Pr(t){kt("the options",t,{...Sr,name:te,store:ni},["user","device","dial"])}function yn(t,e){P(Array.isArray(
e)&&e.every(si),t,"must be an array of strings")}var ri=class t{inbox;settings;#e;constructor(e,i){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=i}static async open(e){
return Mr(e),new t(e.user,await Qe.open(e))}async send(e,i){return bn(i),this.submit({...i,kind:"append",timeline:e})}async edit(e,i,n){
return bn(n),this.submit({...n,kind:"edit",timeline:e,target:i})}recall(e,i){return this.submit({kind:"recall",timeline:e,
target:i})}leave(e){return this.submit({kind:"leave",timeline:e})}set(e,i){return this.send(this.settings,{type:e,payload:i})}async submit(e){
Tr(e);let i=e.id||Re(),n=e.kind==="append"?new Date(Date.now()+this.#e.clockOffset).toISOString():"",s=xe(e.payload??""),
r=e.silent?{[Ht]:"",...e.attributes}:e.attributes;return await this.#e.run("submit",{...e,id:i,payload:s,attributes:r,clientTime:e.
clientTime||n}),i}retry(e,i){return this.#e.run("retry",e,i)}discard(e,i){return this.#e.run("discard",e,i)}follow(e,i){
return this.#e.run("follow",e,i)}async load(e,i){return vn(i),this.#e.run("load",e,i)}markRead(e,i){return this.#e.run("\
markRead",e,i)}markUnread(e,i){return this.#e.run("markUnread",e,i)}clear(e){return this.#e.run("clear",e)}hide(e){return this.#e.
run("hide",e)}forget(e){return this.#e.run("forget",e)}async watch(e,i){return yn("presence",e),yn("receipts",i),this.#e.
run("watch",e,i)}call(e){return this.#e.run("call",e)}setOnline(e){return this.#e.run("setOnline",e)}stats(){return this.#e.
run("stats")}async messages(e,i){return i!==void 0&&vn(i),this.#e.run("messages",e,i)}status(e){return this.#e.observe({
of:"status"},e)}outbox(e){return this.#e.observe({of:"outbox"},e)}timelines(e){return this.#e.observe({of:"timelines"},e)}window(e,i,n,s){
return z("last",i),z("count",n),this.#e.observe({of:"window",timeline:e,last:i,count:n},s)}consume(e,i){this.#e.consume(
e,i)}close(){return this.#e.close()}logout(){return this.#e.run("logout")}};function oi(t){return new Promise(e=>t.aborted?e(0):t.addEventListener("abort",e))}var ai=class{constructor(e,i,n,s){this.
name=e;this.fenced=i;this.ended=n;this.hold=s;this.#i=e+`
fenced`,this.#r=e+`
term `;let r={signal:n};n.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),r),globalThis.document?.addEventListener("resume",()=>this.#o(!1),r),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),r),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),r)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#n=!1;#s=Promise.
resolve();#i;#r;run(){let e=()=>this.#d().finally(()=>this.#s);return this.fenced?navigator.locks.request(this.#i,{mode:"\
shared"},e):e()}async takeOver(e){let{held:i=[]}=await navigator.locks.query(),n=i.find(r=>r.name===this.name)?.clientId;
!(this.fenced&&i.some(r=>r.name===this.#i&&r.clientId===n))||this.#t||!e()||(this.#n=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#d(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,i=this.#n?{steal:!0}:
{signal:e.signal};this.#n=!1;try{this.#t?await oi(e.signal):await navigator.locks.request(this.name,i,()=>this.#c(e))}catch(n){
if(n.name!=="AbortError")throw n}finally{e.abort()}}}async#c(e){if(e.signal.aborted)return;let i=Re(),n=navigator.locks.
request(this.#r+i,async()=>{let{held:s=[]}=await navigator.locks.query(),o=s.filter(a=>a.name.startsWith(this.#r)).map(a=>a.
name.slice(this.#r.length)).filter(a=>a!==i);e.signal.aborted||await this.hold({id:i,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#s=Promise.allSettled([this.#s,n]),await Promise.race([oi(e.signal),n]),this.fenced&&this.#t||await n}};var ya=5e3,ci=class{constructor(e,i){this.host=e;this.term=i}host;term;#e=new Map;#t=[];#n;#s=Promise.resolve();async run(){
let{id:e,over:i}=this.term,n;this.#r();try{n=await this.host.openStore();let o=c=>this.#i({is:"event",from:e,event:c}),a=this.#n=
await Qe.open({...this.host.options,store:n,onEvent:o});a.observe({of:"status"},({phase:c,error:d})=>{c==="failed"&&d.reason!==
"CLOSED"&&this.#o(d)}),this.host.consumers.forEach((c,d)=>a.consume(d,c)),this.#r()}catch(o){this.#o(Ye(o))}await oi(i),
this.host.say({is:"resigned",from:e}),await Promise.all([this.#n?.close(),this.#n?.run("setOnline",!1)]),n?.close?.();let s=new AbortController,
r=setTimeout(()=>s.abort(),ya);await Promise.allSettled(this.#t.map(o=>this.#l(o,s.signal,()=>{}))),clearTimeout(r)}consume(e,i){
this.#n?.consume(e,i)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==this.term.id))switch(e.is){case"who":return this.#r(
e.from);case"resigned":return this.#r();case"request":return this.#d(e.from,e.id,e.request);case"unsubscribe":return this.#e.
get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.observations.delete(e.id)}}#i(e){this.term.over.aborted||
this.host.say(e)}#r(e){this.#i({is:this.#n?"holder":"opening",from:this.term.id,to:e})}#o(e){this.term.over.aborted||(this.#t=
[...this.#e.keys()].filter(i=>i!==this.host.id),this.#i({is:"failed",from:this.term.id,error:e}))}#d(e,i,n){let s=this.#n,
r=this.#a(e),o=this.term.id,a=g=>this.#i({is:"result",from:o,to:e,id:i,result:g});if("query"in n){let g=Y=>this.#c(Y,a),
k=n.query.of==="status"?g:a;return void r.observations.set(i,s.observe(n.query,k))}let{command:c,args:d}=n;c==="watch"&&
(r.watch=d),c==="setOnline"&&this.#i({is:"online",from:o,online:!!d[0]}),(c==="watch"?this.#m():s.run(c,...d)).then(a,g=>this.#i(
{is:"result",from:o,to:e,id:i,error:Ye(g)})).then(()=>c==="logout"&&this.#o(Ye(ke())))}#c(e,i){let n=async()=>{e.phase===
"stopped"&&await this.#n.options.store.scan("","").catch(()=>{})};this.#s=this.#s.then(n).then(()=>i(e))}#a(e){let i=this.#e.
get(e);if(i)return i;let n={observations:new Map,watch:[[],[]]};this.#e.set(e,n);let s=()=>(this.#e.delete(e),n.observations.
forEach(r=>r()),this.#m());return this.#l(e,this.term.over,s).catch(()=>{}),n}#l(e,i,n){return navigator.locks.request(`${this.
host.name}/${e}`,{signal:i},n)}#m(){let e=i=>[...new Set([...this.#e.values()].flatMap(n=>n.watch[i]))];return this.#n.run(
"watch",e(0),e(1))}};function Ye(t){let{reason:e,message:i}=L(t,"STORE");return{reason:e,message:i}}var xn="records",Or=0,Ar=t=>[t];async function Tn(t,e){let i=new Sn(t,e);return await i.open(),{async scan(n,s){if(s<n)return[];let r=IDBKeyRange.bound(
n,s),[o,a]=await i.transact("readonly",d=>[d.getAllKeys(r),d.getAll(r)]),c=a.result;return o.result.map((d,v)=>[d,c[v]])},
commit:n=>i.transact("readwrite",s=>{for(let[r,o]of n.deletes)r<=o&&s.delete(IDBKeyRange.bound(r,o));for(let[r,o]of n.puts)
s.put(o,r)}),close:()=>i.end()}}var wn=()=>new S("STORE","the browser has cleared the local store"),wa=["InvalidStateErr\
or","AbortError","UnknownError"],Sn=class{constructor(e,i){this.name=e;this.term=i}name;term;#e;#t;#n;#s;async open(){try{
if(this.#t=await this.#r(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",i=>{i.delete(IDBKeyRange.
lowerBound([]));for(let n of e)i.put("",Ar(n))})}catch(e){throw this.end(L(e,"STORE"))}}end(e=new S("STORE","the local s\
tore is closed")){return this.#e?.close(),this.#s??=e}transact(e,i){return this.#o(e,i).catch(async n=>{if(this.#s||!wa.
includes(n?.name))throw n;return await(this.#n??=this.#i().finally(()=>this.#n=void 0)),this.#o(e,i)}).catch(n=>Promise.
reject(this.#s??L(n,"STORE")))}async#i(){this.#e.close(),await this.#r()!==this.#t&&this.end(wn())}async#r(){let e=F(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),i=await new Promise((n,s)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(xn).put(Math.random(),Or);this.end(wn()),e.transaction.abort()},e.onsuccess=()=>n(
e.result),e.onerror=()=>s(e.error?.name==="VersionError"?this.end(Bt()):e.error)});i.onversionchange=({newVersion:n})=>this.
end(n===null?wn():Bt());try{return(await kn(i,"readonly",n=>n.get(Or))).result}finally{this.#e=i,this.#s&&i.close()}}async#o(e,i){
let{term:n}=this;if(this.#s||n?.over.aborted)throw this.end();if(!n)return kn(this.#e,e,i);let s=Ar(n.id),r;try{let o=await kn(
this.#e,e,a=>(e==="readonly"?r=a.count(s):(a.add("",s),a.delete(s)),i(a)));if(!r?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw n.end(),this.end()}};function kn(t,e,i){return new Promise((n,s)=>{let r=t.transaction(xn,
e,{durability:"strict"});r.onabort=()=>s(r.error??"the transaction was aborted");try{let o=i(r.objectStore(xn));r.oncomplete=
()=>n(o),r.commit?.()}catch(o){s(o),r.abort()}})}async function On(t){F(globalThis.navigator?.locks,"navigator.locks","use Device.open"),F(globalThis.BroadcastChannel,"B\
roadcastChannel","use Device.open"),Pr(t);let e=new Pn(t);return await e.run("stats"),new ri(t.user,e)}var Er=1e3,ka=2,Mn=6,
Pn=class{constructor(e){this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#n=new BroadcastChannel(this.#t);
let{signal:i}=this.#s;this.#d=new ai(this.#t,!e.store,i,n=>this.#P(n)),this.#i=navigator.locks.request(`${this.#t}/${this.#e}`,
()=>{this.#n.onmessage=({data:s})=>this.#k(s),this.#g({is:"who",from:this.#e});let n=setInterval(()=>this.#O(),Er);return this.#d.
run().finally(()=>clearInterval(n))}).catch(n=>this.#S(L(n,"STORE"))),this.observe({of:"status"},n=>this.#p=n)}options;#e=Re();#t;#n;#s=new AbortController;#i;#r=new Map;#o=new Map;#d;#c=0;#a;#l;#m=0;#f=!1;#v=Date.
now();#p={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#h;#u=!1;get clockOffset(){return this.#p.clockOffset}run(e,...i){
return e==="logout"&&this.#s.signal.aborted?this.#b():(e==="watch"&&(this.#h=i),e==="setOnline"&&(this.#u=!i[0]),new Promise(
(n,s)=>{this.#s.signal.throwIfAborted(),this.#y({request:{command:e,args:structuredClone(i)},resolve:n,reject:s})}))}observe(e,i){
let n=this.#y({request:{query:e},resolve:i});return this.#s.signal.aborted?this.#M(n):this.#f&&e.of==="status"&&queueMicrotask(
()=>this.#w(n,this.#p)),()=>{this.#r.delete(n),this.#a&&this.#g({is:"unsubscribe",from:this.#e,to:this.#a,id:n})}}consume(e,i){
this.#o.set(e,i),this.#l?.consume(e,i)}async close(){this.#a&&await this.run("markRead","",0).catch(()=>{}),this.#S(ke()),
await this.#i}async#b(){await this.#i,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw ke();
let i=await(this.options.store??Tn)(this.#t);await Ut(i).finally(()=>i.close?.())})}#y(e){let i=++this.#c;return this.#r.
set(i,e),this.#a&&this.#g({is:"request",from:this.#e,to:this.#a,id:i,request:e.request}),i}#g(e){this.#s.signal.aborted||
((!e.to||e.to!==this.#e&&e.to!==this.#l?.term.id)&&this.#n.postMessage(e),queueMicrotask(()=>this.#k(e)))}#k(e){if(!this.#s.
signal.aborted&&(this.#l?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is==="result")&&
this.#A(e.from),e.is){case"holder":return this.#T(e.from);case"result":return e.from===this.#a?this.#w(e.id,e.result,e.error):
void 0;case"online":return void(this.#u=!e.online);case"event":return this.options.onEvent?.(e.event);case"failed":return this.#S(
new S(e.error.reason,e.error.message))}}#T(e){if(e===this.#a)return;let i=!!this.#a;this.#a=e,this.#f=!1,this.#x(e,i),this.#u&&
this.#y({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#h&&this.#y({request:{command:"watch",args:this.#h},
resolve(){}})}#x(e,i=!0){let n=this.#e;for(let[s,r]of this.#r)r.repeated=i,i&&"query"in r.request&&this.#g({is:"unsubscr\
ibe",from:n,to:e,id:s}),this.#g({is:"request",from:n,to:e,id:s,request:r.request})}#w(e,i,n){let s=this.#r.get(e);s&&"co\
mmand"in s.request&&this.#r.delete(e),!n||s?.repeated&&n.reason==="MESSAGE_ID_CONFLICT"?s?.resolve(i):s?.reject?.(new S(
n.reason,n.message))}#S(e){if(!this.#s.signal.aborted){this.#s.abort(e),this.#n.close();for(let i of this.#r.keys())this.#M(
i)}}#M(e){let{request:i,reject:n}=this.#r.get(e),s=this.#s.signal.reason,r={...this.#p,phase:"failed",error:Ye(s)};"quer\
y"in i&&i.query.of==="status"&&queueMicrotask(()=>this.#w(e,r)),n?.(s)}async#P(e){let{options:i}=this,n=this.#t,s=()=>i.
store?.(n)??Tn(n,e),r={id:this.#e,name:n,options:i,consumers:this.#o,openStore:s,say:this.#g.bind(this)};this.#l=new ci(
r,e),await this.#l.run()}#O(){if(this.#s.signal.aborted)return;let e=Date.now()-this.#v>Mn*Er;if(this.#v=Date.now(),e&&this.#a&&
this.#a!==this.#l?.term.id&&this.#x(this.#a),++this.#m%ka===0&&this.#g({is:"who",from:this.#e}),!(this.#m<Mn)){if(!this.#f){
this.#f=!0;let i=Ye(I("the tab that holds the store does not answer"));this.#E({...this.#p,phase:"connecting",error:i})}
this.#d.takeOver(()=>this.#m>=Mn).catch(()=>{})}}#A(e){this.#m=0,!(e!==this.#a||!this.#f)&&(this.#f=!1,this.#x(e))}#E(e){
for(let[i,{request:n}]of this.#r)"query"in n&&n.query.of==="status"&&queueMicrotask(()=>this.#w(i,e))}};function En(t,e){let i=e.filter(n=>n.unread>0);return{unread:i.reduce((n,s)=>An(t,s,!0)?n+s.unread:n,0),dot:i.some(n=>An(
t,n,!1))}}function An(t,e,i){return i&&t.muted?!1:!!(t.timelines?.includes(e.id)||t.match?.(e)||t.children?.some(n=>An(n,
e,i)))}function Cn(t,e=F(globalThis.WebSocket,"WebSocket","pass one")){return ns(t,(i,n)=>{let s=new e(i.replace(/^http/,"ws")+
"/v1/connect","tidemark.v1.json"),r=[];return s.addEventListener("open",()=>{r?.forEach(o=>s.send(o)),r=void 0}),s.addEventListener(
"message",({data:o})=>{try{n.frame(JSON.parse(String(o)))}catch(a){n.closed(a)}}),s.addEventListener("error",()=>n.closed(
I("the WebSocket has failed"))),s.addEventListener("close",()=>n.closed(I("the WebSocket was closed"))),{send:o=>r?r.push(
JSON.stringify(o)):s.send(JSON.stringify(o)),close:()=>s.close()}})}async function xt(t,e,i){let n=i?{Authorization:"Bearer "+i}:void 0,s=await fetch("api/"+t,e&&{method:"POST",headers:n,body:JSON.
stringify(e)});if(s.status===401)throw new me("This device was signed out. Wipe it, and sign in again.");if(!s.ok)throw new Error(
await s.text());return s.json()}var Cr=async()=>(await xt("gateways")).map(t=>t.startsWith("/")?location.origin+t:t),_r=()=>xt(
"search-server"),li=(t,e)=>xt("sign-in",{user:t,device:e}),di=class{constructor(e){this.session=e}session;token=()=>xt("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,i){return this.#e("membe\
rs",{conversation:e,members:i})}remove(e,i){return this.#e("remove",{conversation:e,user:i})}pushKey(){return this.#e("p\
ush-key",{})}subscribe(e){return this.#e("subscription",{subscription:e})}async#e(e,i){return xt(e,i,await this.token())}};var Rr=11;function xa(t,e){var i=e.attributes,n,s,r,o,a;if(!(e.nodeType===Rr||t.nodeType===Rr)){for(var c=i.length-1;c>=
0;c--)n=i[c],s=n.name,r=n.namespaceURI,o=n.value,r?(s=n.localName||s,a=t.getAttributeNS(r,s),a!==o&&(n.prefix==="xmlns"&&
(s=n.name),t.setAttributeNS(r,s,o))):(a=t.getAttribute(s),a!==o&&t.setAttribute(s,o));for(var d=t.attributes,v=d.length-
1;v>=0;v--)n=d[v],s=n.name,r=n.namespaceURI,r?(s=n.localName||s,e.hasAttributeNS(r,s)||t.removeAttributeNS(r,s)):e.hasAttribute(
s)||t.removeAttribute(s)}}var ui,Sa="http://www.w3.org/1999/xhtml",D=typeof document>"u"?void 0:document,Ta=!!D&&"conten\
t"in D.createElement("template"),Ma=!!D&&D.createRange&&"createContextualFragment"in D.createRange();function Pa(t){var e=D.
createElement("template");return e.innerHTML=t,e.content.childNodes[0]}function Oa(t){ui||(ui=D.createRange(),ui.selectNode(
D.body));var e=ui.createContextualFragment(t);return e.childNodes[0]}function Aa(t){var e=D.createElement("body");return e.
innerHTML=t,e.childNodes[0]}function Ea(t){return t=t.trim(),Ta?Pa(t):Ma?Oa(t):Aa(t)}function mi(t,e){var i=t.nodeName,n=e.
nodeName,s,r;return i===n?!0:(s=i.charCodeAt(0),r=n.charCodeAt(0),s<=90&&r>=97?i===n.toUpperCase():r<=90&&s>=97?n===i.toUpperCase():
!1)}function Ca(t,e){return!e||e===Sa?D.createElement(t):D.createElementNS(e,t)}function _a(t,e){for(var i=t.firstChild;i;){
var n=i.nextSibling;e.appendChild(i),i=n}return e}function _n(t,e,i){t[i]!==e[i]&&(t[i]=e[i],t[i]?t.setAttribute(i,""):t.
removeAttribute(i))}var Ir={OPTION:function(t,e){var i=t.parentNode;if(i){var n=i.nodeName.toUpperCase();n==="OPTGROUP"&&
(i=i.parentNode,n=i&&i.nodeName.toUpperCase()),n==="SELECT"&&!i.hasAttribute("multiple")&&(t.hasAttribute("selected")&&!e.
selected&&(t.setAttribute("selected","selected"),t.removeAttribute("selected")),i.selectedIndex=-1)}_n(t,e,"selected")},
INPUT:function(t,e){_n(t,e,"checked"),_n(t,e,"disabled"),t.value!==e.value&&(t.value=e.value),e.hasAttribute("value")||t.
removeAttribute("value")},TEXTAREA:function(t,e){var i=e.value;t.value!==i&&(t.value=i);var n=t.firstChild;if(n){var s=n.
nodeValue;if(s==i||!i&&s==t.placeholder)return;n.nodeValue=i}},SELECT:function(t,e){if(!e.hasAttribute("multiple")){for(var i=-1,
n=0,s=t.firstChild,r,o;s;)if(o=s.nodeName&&s.nodeName.toUpperCase(),o==="OPTGROUP")r=s,s=r.firstChild,s||(s=r.nextSibling,
r=null);else{if(o==="OPTION"){if(s.hasAttribute("selected")){i=n;break}n++}s=s.nextSibling,!s&&r&&(s=r.nextSibling,r=null)}
t.selectedIndex=i}}},St=1,qr=11,Nr=3,jr=8;function ve(){}function Da(t){if(t)return t.getAttribute&&t.getAttribute("id")||
t.id}function Ra(t){return function(i,n,s){if(s||(s={}),typeof n=="string")if(i.nodeName==="#document"||i.nodeName==="HT\
ML"){var r=n;n=D.createElement("html"),n.innerHTML=r}else if(i.nodeName==="BODY"){var o=n;n=D.createElement("html"),n.innerHTML=
o;var a=n.querySelector("body");a&&(n=a)}else n=Ea(n);else n.nodeType===qr&&(n=n.firstElementChild);var c=s.getNodeKey||
Da,d=s.onBeforeNodeAdded||ve,v=s.onNodeAdded||ve,g=s.onBeforeElUpdated||ve,k=s.onElUpdated||ve,Y=s.onBeforeNodeDiscarded||
ve,X=s.onNodeDiscarded||ve,Ei=s.onBeforeElChildrenUpdated||ve,Ci=s.skipFromChildren||ve,Ot=s.addChild||function(h,p){return h.
appendChild(p)},Ze=s.childrenOnly===!0,de=Object.create(null),At=[];function Et(h){At.push(h)}function $n(h,p){if(h.nodeType===
St)for(var T=h.firstChild;T;){var y=void 0;p&&(y=c(T))?Et(y):(X(T),T.firstChild&&$n(T,p)),T=T.nextSibling}}function Ct(h,p,T){
Y(h)!==!1&&(p&&p.removeChild(h),X(h),$n(h,T))}function _i(h){if(h.nodeType===St||h.nodeType===qr)for(var p=h.firstChild;p;){
var T=c(p);T&&(de[T]=p),_i(p),p=p.nextSibling}}_i(i);function Di(h){v(h);for(var p=h.firstChild;p;){var T=p.nextSibling,
y=c(p);if(y){var x=de[y];x&&mi(p,x)?(p.parentNode.replaceChild(x,p),_t(x,p)):Di(p)}else Di(p);p=T}}function lo(h,p,T){for(;p;){
var y=p.nextSibling;(T=c(p))?Et(T):Ct(p,h,!0),p=y}}function _t(h,p,T){var y=c(p);if(y&&delete de[y],!T){var x=g(h,p);if(x===
!1||(x instanceof HTMLElement&&(h=x,_i(h)),t(h,p),k(h),Ei(h,p)===!1))return}h.nodeName!=="TEXTAREA"?uo(h,p):Ir.TEXTAREA(
h,p)}function uo(h,p){var T=Ci(h,p),y=p.firstChild,x=h.firstChild,_e,ne,De,Rt,le;e:for(;y;){for(Rt=y.nextSibling,_e=c(y);!T&&
x;){if(De=x.nextSibling,y.isSameNode&&y.isSameNode(x)){y=Rt,x=De;continue e}ne=c(x);var It=x.nodeType,ue=void 0;if(It===
y.nodeType&&(It===St?(_e?_e!==ne&&((le=de[_e])?De===le?ue=!1:(h.insertBefore(le,x),ne?Et(ne):Ct(x,h,!0),x=le,ne=c(x)):ue=
!1):ne&&(ue=!1),ue=ue!==!1&&mi(x,y),ue&&_t(x,y)):(It===Nr||It==jr)&&(ue=!0,x.nodeValue!==y.nodeValue&&(x.nodeValue=y.nodeValue))),
ue){y=Rt,x=De;continue e}ne?Et(ne):Ct(x,h,!0),x=De}if(_e&&(le=de[_e])&&mi(le,y))T||Ot(h,le),_t(le,y);else{var qi=d(y);qi!==
!1&&(qi&&(y=qi),y.actualize&&(y=y.actualize(h.ownerDocument||D)),Ot(h,y),Di(y))}y=Rt,x=De}lo(h,x,ne);var Kn=Ir[h.nodeName];
Kn&&Kn(h,p)}var E=i,Dt=E.nodeType,Gn=n.nodeType;if(!Ze){if(Dt===St)Gn===St?mi(i,n)||(X(i),E=_a(i,Ca(n.nodeName,n.namespaceURI))):
E=n;else if(Dt===Nr||Dt===jr){if(Gn===Dt)return E.nodeValue!==n.nodeValue&&(E.nodeValue=n.nodeValue),E;E=n}}if(E===n)X(i);else{
if(n.isSameNode&&n.isSameNode(E))return;if(_t(E,n,Ze),At)for(var Ri=0,mo=At.length;Ri<mo;Ri++){var Ii=de[At[Ri]];Ii&&Ct(
Ii,Ii.parentNode,!1)}}return!Ze&&E!==i&&i.parentNode&&(E.actualize&&(E=E.actualize(i.ownerDocument||D)),i.parentNode.replaceChild(
E,i)),E}}var Ia=Ra(xa),Lr=Ia;function m(t,e={},...i){let n=document.createElement(t);for(let[s,r]of Object.entries(e))r!==!1&&r!==void 0&&n.setAttribute(
s,String(r));return n.append(...i.filter(s=>!!s)),n}var ye=t=>Object.keys(t).filter(e=>t[e]).join(" "),f=(t,e)=>t.querySelector(
e),fi=t=>document.importNode(f(document,"#"+t).content.firstElementChild,!0);function we(t,e){Lr(t,m(t.localName,{},...e),
{childrenOnly:!0,getNodeKey:i=>i instanceof HTMLElement?i.dataset.key:void 0,onBeforeElUpdated(i,n){return n.toggleAttribute(
"open",i.hasAttribute("open")),!i.isEqualNode(n)}})}function R(t,e){t.textContent!==e&&(t.textContent=e)}function Ce(t,e){
t.addEventListener("click",i=>{let n=i.target.closest("button");n&&e(n.dataset)})}async function Tt(t,e){let i=t.querySelectorAll(
"button");i.forEach(n=>n.disabled=!0);try{await e(),f(t,".error").textContent=""}catch(n){f(t,".error").textContent=n.message}
i.forEach(n=>n.disabled=!1)}function hi(t,e){t.onsubmit=i=>{i.preventDefault(),Tt(t,()=>e(n=>String(new FormData(t).get(
n)??"").trim()))}}function pi(t,e){return e.dataset.colour=String([...t].reduce((i,n)=>(i*31+n.codePointAt(0))%1009,0)%6),
e}var gi="service:chat",O=t=>se(t).replace(/^user:/,"");var Mt=50,bi=class{constructor(e,i){this.account=e;this.timeline=i}account;timeline;window;members=[];count=0;#e;#t=0;get id(){
return this.timeline.id}get isGroup(){return!!this.timeline.attributes?.title}get partner(){return this.timeline.attributes?.
between?.split(" ").find(e=>e!==this.account.principal)}get title(){return this.timeline.attributes?.title??O(this.partner)}get moderates(){
return this.timeline.role==="moderator"}get others(){return this.partner?[O(this.partner)]:this.members.filter(e=>e.principal!==
this.account.principal).map(e=>e.name)}show(e){e<=this.count||(this.count=e,this.#e?.(),this.#e=this.account.device.window(
this.id,0,e,i=>{this.window=i,this.account.changed()}))}async readMembers(){let e=++this.#t,i={list_participants:{timeline:this.
id,page_size:1e3}},n=await this.account.device.call(i).catch(()=>{});!n?.list_participants||e!==this.#t||(this.members=(n.
list_participants.participants??[]).map(({user:s,role:r})=>({principal:s,name:O(s),moderator:r==="PARTICIPANT_ROLE_MODER\
ATOR"})),this.account.changed())}close(){this.#e?.(),this.window=void 0,this.count=0}};var Fr=2e3,vi=class{constructor(e,i,n){this.principal=e;this.device=i;this.changed=n}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#n="";#s=-1/0;async watch(e,i){
let n=JSON.stringify([e,i]);n!==this.#n&&(this.#n=n,i!==this.#t&&(this.#t=i,this.#e.clear(),this.typing.clear()),await this.
device.watch(e,i?[i]:[]),await this.readCursors())}async readCursors(){if(!this.#t)return;let e={list_cursors:{timeline:this.#t,
page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.cursors?.forEach(n=>this.#i(n)),this.changed()}take({
presence:e,receipt:i,signal:n}){if(e&&this.online.set(O(e.user),!!e.devices),i&&this.#i(i),n?.type==="typing"&&n.timelines?.
includes(this.#t)&&n.sender!==this.principal){let r=O(n.sender);clearTimeout(this.typing.get(r)),this.typing.set(r,setTimeout(
()=>this.stopTyping(r),2*Fr))}this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.
changed()}signalTyping(){if(performance.now()-this.#s<Fr)return;this.#s=performance.now();let e={timelines:[this.#t],sender:this.
principal,type:"typing"};this.device.call({signal:e}).catch(()=>{})}reached(e,i,n){return e.filter(s=>(this.#e.get(s)?.[i]??
0)>=n)}#i(e){if(e.timeline!==this.#t)return;let i=O(e.reader),{delivered:n=0,read:s=0}=this.#e.get(i)??{};this.#e.set(i,
{delivered:Math.max(n,Number(e.delivered_seq_id??0)),read:Math.max(s,se(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var yi=class{constructor(e,i,n,s){this.principal=e;this.device=i;this.backend=n;this.changed=s;this.user=O(e),this.live=
new vi(e,i,s),i.status(r=>{let o=r.phase==="online"&&this.status?.phase!=="online";this.status=r,r.phase==="online"?this.
live.readCursors():this.live.online.clear(),(o||this.current?.members.length===0)&&this.current?.readMembers(),s()}),i.outbox(
r=>{this.outbox=r,s()}),i.timelines(r=>this.#i(r.filter(o=>o.id.startsWith("conv/")))),i.follow(i.settings,M.Followed),i.
window(i.settings,0,1e3,({messages:r,pending:o})=>{let a=[...r,...o.filter(c=>!c.reason)];this.#t=new Map(a.map(c=>[c.type,
V(c)])),s()})}principal;device;backend;changed;user;live;status;outbox=[];openId="";#e=new Map;#t=new Map;#n=new Set;get conversations(){
return[...this.#e.values()].filter(e=>e.title)}get current(){let e=this.#e.get(this.openId);return e?.title?e:void 0}open(e){
let i=this.#e.get(this.openId);i&&i.id!==e&&(i.close(),this.device.follow(i.id,M.Background)),this.openId=e,this.#s(),this.
changed()}async leave(e){this.#n.add(e);try{await this.backend.leave(e)}catch(i){throw this.#n.delete(e),i}}forget(e){return e===
this.openId&&(this.openId=""),this.device.forget(e)}watch(){let e=this.current?.timeline.left?void 0:this.current,i=e?.members.
map(s=>s.principal)??[],n=new Set([...i,...this.conversations.flatMap(s=>s.partner??[])]);n.delete(this.principal),this.
live.watch([...n].slice(0,1024).sort(),e?.id??"")}isMuted(e){return this.#t.get("mute/"+e)==="true"}toggleMute(e){return this.
device.set("mute/"+e,String(!this.isMuted(e)))}take(e){e.kind==="news"&&this.live.take(e.frame),!(e.kind!=="arrived"||e.
timeline!==this.openId)&&(this.live.stopTyping(O(e.new.sender)),e.new.sender===gi&&this.current?.readMembers())}#s(){let e=this.
current;!e||e.count>0||(this.device.follow(e.id,M.OnScreen),e.show(Mt),e.readMembers())}#i(e){let i=this.#e;this.#e=new Map;
for(let n of e){if(n.left&&this.#n.delete(n.id)){this.forget(n.id);continue}let s=i.get(n.id)??new bi(this,n);s.timeline=
n,this.#e.set(n.id,s),i.delete(n.id)}i.forEach(n=>n.close()),this.#s(),this.changed()}};function Br(t,e){let i=document.body.appendChild(fi(t)),n=f(i,"form");return hi(n,s=>e(s).then(()=>i.close())),f(i,".dis\
miss").onclick=()=>i.close(),i.onclose=()=>i.remove(),i.showModal(),{form:n,run:s=>Tt(n,()=>s().then(()=>i.close()))}}var Ur=t=>t.
split(/[\s,]+/).filter(Boolean);async function Hr({backend:t,conversations:e},i){let{form:n,run:s}=Br("create",c=>t.create(
{title:c("title"),members:Ur(c("members")),open:!!c("open"),hide_history:!!c("hide")}).then(i));Ce(n,({join:c})=>c&&s(()=>t.
join(c).then(i)));let r=new Set(e.filter(c=>!c.timeline.left).map(c=>c.id)),a=(await t.openGroups().catch(()=>[])).filter(
({id:c})=>!r.has(c)).map(({id:c,title:d})=>m("li",{},m("span",{},d),m("button",{type:"button",class:"plain","data-join":c,
"aria-label":"Join "+d},"Join")));we(f(n,".people"),a),f(n,".directory").hidden=a.length===0}async function $r(t){let{account:e,
id:i}=t,{form:n,run:s}=Br("members",o=>e.backend.add(i,Ur(o("members"))));f(n,".leave").onclick=()=>s(()=>e.leave(i)),Ce(
n,({remove:o})=>o&&s(()=>e.backend.remove(i,o)));let r=()=>we(f(n,".people"),t.members.map(o=>qa(t,o)));r(),await t.readMembers(),
r()}function qa({account:t,moderates:e},{name:i,moderator:n}){let s=i===t.user,r=s||t.live.online.get(i),o=[s&&"you",n&&
"moderator",r&&!s&&"online"].filter(Boolean).join(", "),a={type:"button",class:"plain danger","data-remove":i,"aria-labe\
l":"Remove "+i};return m("li",{class:ye({online:r}),"data-key":i},m("span",{},i,o&&m("small",{}," "+o)),e&&!s&&m("button",
a,"Remove"))}var Kr="chat.devices",Gr=["laptop","phone","tablet"],Wr=()=>{},Q=()=>JSON.parse(localStorage.getItem(Kr)??"[]");function Vr(t){
addEventListener("storage",Wr=t),t()}function Dn(t){localStorage.setItem(Kr,JSON.stringify(t)),Wr()}var zr=()=>`${Gr[Q().
length%Gr.length]}-${crypto.randomUUID().slice(0,8)}`;function Xe(t){let e=Q(),i=e.findIndex(n=>n.device===t.device);Dn(
i<0?[...e,t]:e.with(i,t))}var Jr=t=>Dn(Q().filter(e=>e.device!==t)),Qr=(t,e)=>Dn(Q().map(i=>i.device===t?{...i,cut:e}:i)),
Rn=t=>Q().some(e=>e.device===t&&e.cut);var In="service-worker.js",Na=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>In});async function Yr(t){
await navigator.serviceWorker.register(Na?.createScriptURL(In)??In);let{pushManager:e}=await navigator.serviceWorker.ready,
i={userVisibleOnly:!0,applicationServerKey:t};try{return await e.subscribe(i)}catch(n){if(n.name!=="InvalidStateError")throw n;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(i)}}var wi=class{constructor(e,i){this.device=e;this.
backend=i}device;backend;#e="";get on(){return Q().some(e=>e.device===this.device&&e.push)}async arePossible(){return"Pu\
shManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await Yr(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await Yr(this.#e)),this.#t(!0)}async turnOff(){!Q().some(i=>i.push&&i.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let i=Q().find(n=>n.device===this.device);i&&Xe({...i,push:e})}};function Xr(t){let e=()=>{let i=new URLSearchParams(
location.hash.slice(1)),[n,s]=[i.get("device"),i.get("conversation")];!n||!s||(history.replaceState(null,"",location.pathname+
location.search),t(n,s))};addEventListener("hashchange",e),e()}var qn=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]);function Zr(t,e,i){return{type:"rea\
ction",payload:e,attributes:{target:String(t),on:String(i)},silent:!0}}function eo(t,e,i){let n=V(i);if(!qn.has(n))return;
let s=t.get(n)??new Set;i.attributes?.on==="true"?s.add(e):s.delete(e),s.size>0?t.set(n,s):t.delete(n)}var to={recalled:!0,text:"Message removed",replyTo:0},Pt=({type:t})=>t!=="reaction"&&t!=="about",Nn=({reason:t})=>t==="P\
ARTICIPANTS_CHANGED"||t==="DIVERGED";function xi(t){return{id:t.message_id,seq:u(t),sender:O(t.sender),text:V(t),reactions:new Map,
time:new Date(t.client_time??t.server_time),replyTo:Number(t.attributes?.reply_to)||0,edited:!!t.revision,notice:t.sender===
gi,...t.revision?.redacted&&to}}function ki(t,e){return{id:t.id,seq:0,sender:e,text:V(t),reactions:new Map,time:new Date(
t.clientTime||t.sinceMillis),replyTo:Number(t.attributes.reply_to)||0,pending:t}}function io(t,e){let i=t?.messages??[],
n=i.filter(Pt).map(xi),s=new Map(n.map(o=>[o.seq,o])),r=(o,a)=>{let c=a.type==="reaction"&&s.get(Number(a.attributes?.target));
c&&eo(c.reactions,o,a)};i.forEach(o=>r(O(o.sender),o));for(let o of t?.pending??[]){if(o.kind==="append"){Pt(o)?n.push(ki(
o,e)):o.reason?Object.assign(s.get(Number(o.attributes.target))??{},{pending:o}):r(e,o);continue}let a=o.kind==="recall"?
to:{text:V(o),edited:!0},c=s.get(o.target);Nn(o)?n.push({...ki(o,e),...a}):c&&Object.assign(c,{pending:o},!o.reason&&a)}
return n}var jn=t=>new Intl.DateTimeFormat(void 0,t).format,no=t=>t.toDateString()===new Date().toDateString(),ja=jn({dateStyle:"\
long"}),La=jn({dateStyle:"medium"}),Ln=jn({timeStyle:"short"}),Fn=t=>no(t)?"Today":ja(t),so=t=>no(t)?Ln(t):La(t);var ro=await _r(),Fa=200,Si=class{constructor(e){this.account=e}account;#e="";#t;#n;get answered(){return!!this.#t}ask(e,i){
let n=JSON.stringify([e,[...i].sort()]);if(!ro||n===this.#e)return;this.#n?.abort(),[this.#e,this.#t,this.#n]=[n,void 0,
new AbortController];let{signal:s}=this.#n;e&&setTimeout(async()=>{let r=await this.#s(e,i,s).catch(()=>{});!r||s.aborted||
(this.#t=r,this.account.changed())},Fa)}hits(e){return(this.#t??[]).filter(i=>i.timeline===e).map(i=>({seq:Number(i.seq_id),
sender:O(i.sender),time:new Date(i.server_time),excerpt:(i.snippet??[]).map(({text:n,match:s})=>s?m("mark",{},n):n)}))}async#s(e,i,n){
n.throwIfAborted();let{backend:s,principal:r,user:o}=this.account,a=await s.token(),c=r===o?i.map(d=>({timeline:d})):[{prefix:"\
conv/"}];return(await Promise.all(c.map(d=>Ba({query:e,...d},a,n)))).flat()}};async function Ba(t,e,i){let n=await fetch(
ro+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:i,body:JSON.stringify({...t,type:"text",page_size:50})});if(!n.ok)throw new Error(await n.text());return(await n.
json()).hits??[]}var Bn={All:()=>!0,Groups:t=>t.isGroup,People:t=>!t.isGroup},Un=50,Ti=class{constructor(e,i,n){this.root=e;this.account=
i;this.#e=f(e,".search"),this.#t=new Si(i),this.#e.oninput=i.changed,Ce(e,({folder:s,conversation:r,seq:o})=>{r&&n(r,Number(
o??0)),this.#n=s??this.#n,i.changed()})}root;account;#e;#t;#n="All";#s=0;focus(e){(this.root.querySelector(`[data-conver\
sation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#s;we(f(this.root,".folders"),Object.keys(Bn).
map(a=>this.#r(a)));let i=this.#e.value.trim(),n=this.account.conversations.filter(Bn[this.#n]);this.#t.ask(this.account.
status?.phase==="online"?i:"",n.map(a=>a.id));let s=i?await this.#a(n,i):n.map(a=>this.#d(a));if(e!==this.#s)return;we(f(
this.root,".list"),s.slice(0,i?Un:void 0));let r=this.#t.answered?"here and on the server":"on this device",o=`${s.length}\
 found ${r}${s.length>Un?`, ${Un} shown`:""}`;R(f(this.root,".note"),i?o:s.length?"":"No conversations yet")}#i(e){let i=e.
map(n=>({timelines:[n.id],muted:this.account.isMuted(n.id)}));return Ua(En({children:i},e.map(n=>n.timeline)))}#r(e){let i={
"data-folder":e,"aria-pressed":String(e===this.#n)};return m("button",i,e,this.#i(this.account.conversations.filter(Bn[e])))}#o(e){
let{outbox:i,user:n}=this.account,s=i.findLast(o=>o.timeline===e.id&&o.kind==="append"&&Pt(o)),{newest:r}=e.timeline;return s?
ki(s,n):r&&Pt(r)?xi(r):void 0}#d(e){let i=this.#o(e),n=i?.sender===this.account.user?"You: ":e.isGroup?`${i?.sender}: `:
"",r=this.account.outbox.some(c=>c.timeline===e.id&&Nn(c))?"Not sent: open to decide":i?n+i.text:"No messages yet",o=e.timeline.
left?"You are no longer a member":r,a=e.id===this.account.openId&&"true";return m("li",{"data-key":e.id},m("button",{class:"\
row","data-conversation":e.id,"aria-current":a},...this.#c(e,i),m("span",{class:"preview"},o),this.#i([e])))}#c(e,i){let n=!e.
isGroup&&this.account.live.online.get(e.title),s=m("span",{class:ye({avatar:!0,group:e.isGroup,online:n}),"aria-hidden":"\
true"},[...e.title][0].toUpperCase());return[pi(e.title,s),m("strong",{},e.title),n&&m("span",{class:"unseen"},"online"),
i&&m("time",{},so(i.time))]}async#a(e,i){let n=new RegExp(i.replace(/[\\^$.*+?()[\]{}|]/g,"\\$&"),"iu");return(await Promise.
all(e.map(async r=>{let o=(await this.account.device.messages(r.id)).filter(d=>d.type==="text").map(xi),a=o.filter(d=>!d.
recalled&&n.test(d.text)),c=new Set([...a,...o.filter(d=>d.recalled)].map(d=>d.seq));return[...a.map(d=>({c:r,...d,excerpt:Ha(
d.text,n)})),...this.#t.hits(r.id).filter(d=>!c.has(d.seq)).map(d=>({c:r,...d}))]}))).flat().sort((r,o)=>+o.time-+r.time).
map(r=>m("li",{"data-key":`${r.c.id} ${r.seq}`},m("button",{class:"row found","data-conversation":r.c.id,"data-seq":r.seq},
...this.#c(r.c,r),m("span",{class:"preview"},`${r.sender}: `,...r.excerpt))))}};function Ua({unread:t,dot:e}){return e&&
m("span",{class:ye({badge:!0,dot:!t})},t>0&&String(t),m("span",{class:"unseen"},t?" unread":"unread, muted"))}function Ha(t,e){
let{index:n,0:s}=e.exec(t),r=n+s.length;return[n>30&&"\u2026",t.slice(Math.max(0,n-30),n),m("mark",{},s),t.slice(r,r+30),
t.length>r+30&&"\u2026"]}var Mi=class{constructor(e,i){this.account=i;let n=f(e,".composer");this.#e=f(n,"textarea"),this.#t=f(e,".context"),f(this.#t,
"button").onclick=()=>this.#r(),n.onsubmit=s=>{s.preventDefault(),this.#o()},this.#e.oninput=()=>{this.#n.set(i.openId,{
...this.#s,text:this.#e.value}),i.live.signalTyping()},this.#e.onkeydown=s=>{s.key==="Escape"&&this.#r(),!(s.key!=="Ente\
r"||s.shiftKey||s.isComposing)&&(s.preventDefault(),n.requestSubmit())}}account;#e;#t;#n=new Map;get#s(){return this.#n.
get(this.account.openId)??{text:""}}reply(e){this.#i({text:this.#s.about?.edit?"":this.#s.text,about:{line:e,edit:!1}})}edit(e){
this.#i({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.focus()}render(){let{text:e,about:i}=this.#s;this.#e.value!==
e&&(this.#e.value=e),this.#t.hidden=!i,f(this.#t,"p").textContent=i?`${i.edit?"Editing":"Replying to "+i.line.sender}: ${i.
line.text}`:""}#i(e){this.#n.set(this.account.openId,e),this.render(),this.focus()}#r(){this.#i({text:this.#s.about?.edit?
"":this.#s.text})}async#o(){let{device:e,openId:i}=this.account,n=this.#s,{about:s}=n,r=n.text.trim();if(!r)return;let o=s?.
edit?s.line.replyTo:s?.line.seq,a={type:"text",payload:r,attributes:o?{reply_to:String(o)}:void 0};this.#i({text:""});try{
await(s?.edit?e.edit(i,s.line.seq,a):e.send(i,a))}catch{this.#n.set(i,n),this.render()}}};var $a=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function oo(t){return t.split($a).flatMap((e,i)=>{if(i%2===0)return[e];let n=Ga(
e),s=URL.canParse(n)?new URL(n):void 0;return!s||s.username||s.password?[e]:[m("a",{href:s.href,target:"_blank",rel:"noo\
pener noreferrer"},n),e.slice(n.length)]})}function Ga(t){let e=t.split(")").length-t.split("(").length,i=t.length;for(;"\
.,;:!?'".includes(t[i-1])||t[i-1]===")"&&e-- >0;)i--;return t.slice(0,i)}var Ka={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function ao(t,e,i){let n=s=>s.sender===t.account.user;return e.flatMap((s,r)=>{let[o,a]=[e[r-1],
e[r+1]],c=Fn(s.time),d=!o||Fn(o.time)!==c,v=d&&m("li",{class:"day"},c);if(s.notice)return[v,m("li",{class:"notice","data\
-key":s.id},s.text)];let g=d||o.sender!==s.sender,{pending:k,recalled:Y}=s,X=n(s),Ei=!a||!n(a)||!a.seq,Ci=k?.state==="qu\
eued"||k?.state==="unknown",Ot=ye({message:!0,own:X,first:g,recalled:Y,waiting:Ci,failed:k?.reason}),Ze=m("strong",{class:ye(
{sender:!0,unseen:X||!g||!t.isGroup})},s.sender);return[v,m("li",{class:Ot,"data-key":s.id,"data-seq":s.seq,tabindex:-1},
m("div",{class:"bubble"},pi(s.sender,Ze),s.replyTo>0&&Wa(e.find(de=>de.seq===s.replyTo)),m("span",{class:"text"},...oo(s.
text)),m("time",{},s.edited&&!Y&&"edited \xB7 ",Ln(s.time)),s.seq>0&&!Y&&!t.timeline.left&&Va(t,s,s.id===i)),!Y&&s.reactions.
size>0&&za(t,s,s.id===i),k?Ja(k):X&&Ei&&!t.timeline.left&&Qa(t,s.seq))]})}function Wa(t){return m("span",{class:"quote"},
m("span",{class:"unseen"},"In reply to "),t?`${t.sender}: ${t.text}`:"an earlier message")}function Va(t,e,i){let n=e.sender===
t.account.user,s={"data-id":e.id,tabindex:!i&&-1},r=a=>m("button",{...s,"data-do":a},a),o=[...qn].map(([a,c])=>m("button",
{...s,class:"emoji","data-do":"React","data-emoji":a,"aria-label":c},a));return m("div",{class:"actions"},r("Reply"),n&&
r("Edit"),n?r("Recall"):t.moderates&&r("Remove"),...o)}function za(t,e,i){return m("div",{class:"reactions"},...[...e.reactions].
map(([n,s])=>m("button",{"data-do":"React","data-id":e.id,"data-emoji":n,title:[...s].join(", "),"aria-pressed":String(s.
has(t.account.user)),tabindex:!i&&-1,disabled:!!t.timeline.left&&""},`${n} ${s.size}`)))}function Ja({id:t,state:e,reason:i,
detail:n}){let s=(o,a=o)=>!!i&&m("button",{"data-do":o,"data-id":t},a);if(i==="PARTICIPANTS_CHANGED")return m("p",{class:"\
state"},"The server was restored, and the members may have changed. Send this to those who are here now?",s("Retry","Sen\
d"),s("Discard"));if(i==="DIVERGED")return m("p",{class:"state"},"Not applied: the server has lost the message",s("Disca\
rd"));let r=i==="REFUSED"&&n?`: ${n}`:i&&` (${i})`;return m("p",{class:"state"},Ka[e],r,s("Retry"),s("Discard"))}function Qa(t,e){
let i=t.account.live.reached(t.others,"read",e),n=t.account.live.reached(t.others,"delivered",e);if(!t.isGroup||!i.length)
return m("p",{class:"state"},i.length?"Read":n.length?"Delivered":"Sent");let s=m("summary",{},`Read by ${i.length} of ${t.
others.length}`);return m("details",{class:"receipt"},s,i.join(", "))}var Ya=40,Pi=class{constructor(e,i){this.root=e;this.account=i;this.#e=new Mi(e,i),this.#t=f(e,".scroll"),this.#n=f(e,".\
messages"),f(e,".mute").onclick=()=>i.toggleMute(i.openId),f(e,".forget").onclick=()=>i.forget(i.openId),f(e,".older").onclick=
()=>i.current?.show(i.current.count+Mt),f(e,".composer").addEventListener("submit",()=>this.#t.scrollTop=0),Ce(this.#n,n=>this.#a(
n.do,n.id,n.emoji)),this.#t.onscroll=()=>this.#d(),this.#t.onkeydown=n=>this.#c(n),this.#t.addEventListener("focusin",i.
changed),this.#t.addEventListener("focusout",i.changed)}root;account;#e;#t;#n;#s=[];#i;open(e,i){this.account.open(e);let n=this.
account.current;i&&n?.show(n.timeline.complete-i+Mt/2),this.#i=i,this.#t.scrollTop=0,this.#e.render()}render(e){let{account:i,
root:n}=this;R(f(n,"h3"),e.title),R(f(n,".presence"),Xa(e)),f(n,".mute").ariaPressed=String(i.isMuted(e.id));let s=!!e.timeline.
left;f(n,".members").hidden=!e.isGroup||s,f(n,".mute").hidden=s,f(n,".composer").hidden=s,f(n,".gone").hidden=!s,R(f(n,"\
.gone p"),s?"You were removed from this group, or left it on another device.":""),f(n,".older").hidden=!e.window?.older;
let r=[...i.live.typing.keys()],o=r.length?`${r.join(", ")} ${r.length>1?"are":"is"} typing\u2026`:"";R(f(n,".typing"),o),
this.#s=io(e.window,i.user),we(this.#n,ao(e,this.#s,this.#r()?.dataset.key)),this.#e.render(),this.#o(),this.#d()}#r(){return this.#n.
querySelector(".message:focus-within")}#o(){if(this.#i===void 0)return;let e=matchMedia("(pointer: coarse)").matches?this.#t:
this.#e,i=this.#i?this.#n.querySelector(`[data-seq="${this.#i}"]`):e;i?.focus(),i&&(this.#i=void 0)}#d(){let e=this.account.
current?.window?.timeline;!e||e.left||e.read<e.complete&&!document.hidden&&this.#t.scrollTop>-Ya&&this.account.device.markRead(
e.id,e.complete)}#c(e){let i={ArrowUp:-1,ArrowDown:1}[e.key];if(!i)return;e.preventDefault();let n=[...this.#n.querySelectorAll(
".message")],s=this.#r();(s?n[n.indexOf(s)+i]:n.at(-1))?.focus()}#a(e,i,n){let{device:s,openId:r,user:o}=this.account,a=this.#s.
find(c=>c.id===i);switch(this.#e.focus(),e){case"Reply":return this.#e.reply(a);case"Edit":return this.#e.edit(a);case"R\
ecall":case"Remove":return s.recall(r,a.seq);case"React":return s.send(r,Zr(a.seq,n,!a.reactions.get(n)?.has(o)));case"R\
etry":return s.retry(r,i);case"Discard":return s.discard(r,i)}}};function Xa({account:t,others:e,members:i,isGroup:n,timeline:s}){
if(s.left||n&&i.length===0)return"";let r=e.some(c=>t.live.online.has(c)),o=e.filter(c=>t.live.online.get(c)).length,a=i.
length===1?"1 member":`${i.length} members`;return n?r?`${a}, ${o+1} online`:a:r?o?"online":"offline":""}var Za={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},Oi=class{constructor(e,i){
this.seat=e;let n=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#i("h2").textContent=n;let s=this.#i(
".network");s.onchange=()=>Qr(e.device,!s.checked),this.#i(".sign-out").onclick=()=>this.#a(),this.#r(Cn(i)).catch(r=>R(
this.#i(".trouble"),r.message))}seat;element=fi("device");#e;#t;#n=!1;#s=0;followSwitch(){this.#i(".notify").ariaPressed=
String(!!this.#t?.on);let e=Rn(this.seat.device);this.#i(".network").checked=!e,!(!this.#e||e===this.#n)&&(this.#n=e,R(this.#i(
".trouble"),""),this.#e.account.device.setOnline(!e))}changed=()=>{this.#s||=requestAnimationFrame(()=>{this.#s=0,this.#c()})};show(e){
sessionStorage.setItem(this.seat.device,e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.
remove(),sessionStorage.removeItem(this.seat.device),this.#e?.account.device.close()}#i(e){return f(this.element,e)}async#r(e){
let{user:i,device:n}=this.seat;this.seat.credentials||(this.seat.credentials=await li(i,n),Xe(this.seat));let{principal:s,
session:r}=this.seat.credentials,o=new di(r),a=await On({user:s,device:n,token:o.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,
dial:g=>Rn(n)?{send(){},close(){}}:e(g),onEvent:g=>this.#d(g)}),c=new yi(s,a,o,this.changed),d=new Pi(this.#i(".thread"),
c),v=new Ti(this.#i(".side"),c,(g,k)=>d.open(g,k));this.#e={account:c,sidebar:v,thread:d},this.#i(".new").onclick=()=>Hr(
c,g=>d.open(g,0)),this.#i(".members").onclick=()=>$r(c.current),this.#i(".back").onclick=()=>{let g=c.openId;c.open(""),
this.#c(),v.focus(g)},c.open(sessionStorage.getItem(n)??""),this.#o(new wi(n,o)),this.followSwitch()}async#o(e){if(this.#t=
e,!await e.arePossible().catch(()=>!1))return;let[i,n]=[this.#i(".notify"),this.#i(".trouble")],s=r=>R(n,r.message);i.hidden=
!1,i.onclick=()=>{R(n,""),(e.on?e.turnOff():e.turnOn()).catch(s)},await e.renew().catch(s)}#d(e){let i=this.#e?.account;
if(i?.take(e),e.kind==="history_changed"&&R(this.#i(".trouble"),"The cluster was restored or replaced. This device now f\
ollows its history."),e.kind!=="arrived"||e.timeline!==i?.openId||e.new.type!=="text")return;let[n,s]=[this.#i(".announc\
er"),O(e.new.sender)];s!==i.user&&n.append(m("span",{},`${s}: ${V(e.new)} `)),n.childElementCount>10&&n.firstElementChild.
remove()}#c(){if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:i,thread:n}=this.#e,{status:s,outbox:r,
current:o}=e,a=s?.phase??"connecting";this.element.dataset.phase=a;let c=a!=="online"&&r.length?` \xB7 ${r.length} to se\
nd`:"",d=a==="online"&&!s?.clusterAvailable;if(R(this.#i(".phase"),d?"Waiting for the cluster":Za[a]+c),(a==="failed"||a===
"stopped")&&R(this.#i(".trouble"),s?.error?.message??""),a!=="failed"){for(let v of[".new",".members"])this.#i(v).disabled=
this.#n;this.element.classList.toggle("open",!!o),sessionStorage.setItem(this.seat.device,e.openId),e.watch(),i.render(),
o&&n.render(o)}}async#a(){let e=this.#e?.account,i=e?.outbox.length;if(i&&!confirm(`Sign out, and lose what this device \
has not sent (${i})?`))return;let{user:n,device:s,credentials:r}=this.seat;this.#t?.on&&await this.#t.turnOff().catch(console.
warn),await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(`tidemark/${r?.principal??n}#${s}`),Jr(s)}};var ec=await Cr(),ie=new Map,$=f(document,"#sign-in"),Hn=f(document,"#add");function Ai(t){$.hidden=!t&&ie.size>0,Hn.hidden=
!$.hidden,f($,"#three").hidden=ie.size>0,f($,"#cancel").hidden=ie.size===0,$.hidden||f($,"input").focus()}async function co(...t){
for(let e of t){let i=zr();Xe({user:e,device:i,credentials:await li(e,i)})}$.reset(),Ai(!1)}Hn.onclick=()=>Ai(!0);f($,"#\
cancel").onclick=()=>{Ai(!1),Hn.focus()};f($,"#three").onclick=()=>Tt($,()=>co("histo","ronin","sydney"));hi($,async t=>{
await co(t("user")),f($.previousElementSibling,".network").focus()});Vr(()=>{let t=Q();for(let[e,i]of ie)t.some(n=>n.device===
e)||(i.close(),ie.delete(e));for(let e of t){if(!ie.has(e.device)){let i=new Oi(e,ec);ie.set(e.device,i),$.before(i.element)}
ie.get(e.device).followSwitch()}Ai(!1)});Xr((t,e)=>ie.get(t)?.show(e));document.addEventListener("visibilitychange",()=>ie.
forEach(t=>t.changed()));
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
